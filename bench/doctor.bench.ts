/** `quorate doctor` on 1,000 simulated nodes with 3,000 pods: healthy, with ten more Deployments that are broken, and with 300 CRDs in use. */
import { clock, figure, until } from './processes.js'
import { record } from './results/record.js'
import { UpCluster } from './up-cluster.js'

const workers = 1_000
const deployments = 100
const replicas = 30
const definitions = 300
const groups = 30
const objectsPerKind = 10
const runs = 3
const limitMs = 600_000
const deploymentsPath = '/apis/apps/v1/namespaces/default/deployments'

async function deploy(cluster: UpCluster, name: string, image: string): Promise<void> {
  const labels = { app: name }
  const containers = [{ name: 'main', image, ports: [{ containerPort: 80 }] }]
  const spec = { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } }
  await cluster.request('POST', deploymentsPath, { metadata: { name }, spec })
  await cluster.request('POST', '/api/v1/namespaces/default/services', {
    metadata: { name },
    spec: { selector: labels, ports: [{ port: 80 }] },
  })
}

async function define(cluster: UpCluster, index: number): Promise<void> {
  const [group, kind, plural] = [`group${index % groups}.example.com`, `Kind${index}`, `kinds${index}`]
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
  const versions = [{ name: 'v1', served: true, storage: true, subresources: { status: {} }, schema }]
  await cluster.request('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', {
    metadata: { name: `${plural}.${group}` },
    spec: { group, scope: 'Namespaced', names: { plural, kind }, versions },
  })
}

/** Each object refers to the first of its kind. In every third kind, the last object fails because it misspells that name. */
async function populate(cluster: UpCluster, index: number): Promise<void> {
  const apiVersion = `group${index % groups}.example.com/v1`
  const path = `/apis/${apiVersion}/namespaces/default/kinds${index}`
  await until(`kind ${index} is served`, limitMs, () => cluster.request('GET', path).then(Boolean, () => false))
  const create = async (at: number): Promise<void> => {
    const isBroken = index % 3 === 0 && at === objectsPerKind - 1
    const spec = { dependsOn: [{ name: isBroken ? 'ojbect-0' : 'object-0' }], serviceAccountName: 'default' }
    const created = await cluster.request<object>('POST', path, {
      apiVersion,
      kind: `Kind${index}`,
      metadata: { name: `object-${at}` },
      spec,
    })
    const status = { observedGeneration: 1, conditions: [{ type: 'Ready', status: isBroken ? 'False' : 'True' }] }
    await cluster.request('PUT', `${path}/object-${at}/status`, { ...created, status })
  }
  await Promise.all(Array.from({ length: objectsPerKind }, (_, at) => create(at)))
}

/** The doctor exits with code 1 if it finds a failure. */
async function failuresOf(cluster: UpCluster): Promise<number> {
  const output = await cluster.quorate('doctor', '-o', 'json').catch((error: { stdout: string }) => error.stdout)
  const { verdict, causes } = JSON.parse(output) as { verdict: string; causes: { isRisk?: true }[] }
  if (verdict === 'inconclusive') throw new Error('the doctor could not run its checks')
  return causes.filter(({ isRisk }) => !isRisk).length
}

async function measure(cluster: UpCluster, name: string, failures: number): Promise<void> {
  await until(`the doctor finds ${failures} failures`, limitMs, async () => (await failuresOf(cluster)) === failures)
  const times: number[] = []
  for (let run = 0; run < runs; run++) {
    const startMs = clock.monotonic()
    await failuresOf(cluster)
    times.push((clock.monotonic() - startMs) / 1000)
  }
  figure(name, Math.max(...times), 's')
  record(name, times, 's')
}

async function main(): Promise<void> {
  const cluster = new UpCluster('bench')
  try {
    await cluster.up(`--workers=${workers}`)
    for (let i = 0; i < deployments; i++) await deploy(cluster, `app-${i}`, 'example.com/app:1')
    await until('the pods are Ready', limitMs, async () => {
      const { items } = await cluster.request<{ items: { status?: { readyReplicas?: number } }[] }>('GET', deploymentsPath)
      return items.every(({ status }) => status?.readyReplicas === replicas)
    })
    await measure(cluster, `doctor, ${workers} nodes, ${deployments * replicas} pods`, 0)
    const broken = deployments / 10
    for (let i = 0; i < broken; i++) await deploy(cluster, `broken-${i}`, 'example.com/app:1+2')
    await measure(cluster, `the same with ${broken * replicas} more that fail`, broken)
    for (let i = 0; i < definitions; i++) await define(cluster, i)
    for (let i = 0; i < definitions; i++) await populate(cluster, i)
    const failing = definitions / 3
    await measure(
      cluster,
      `the same with ${definitions} CRDs and ${definitions * objectsPerKind} objects, of which ${failing} fail`,
      broken + failing,
    )
  } finally {
    await cluster.remove()
  }
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
