/** Tests the first steps of a kind or minikube user: a kind file, kind's commands, `kubectl top`, a LoadBalancer and zones. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { accessOf, localClusterOf } from '../../src/cli/doctor/target.js'
import { localContext } from '../../src/cli/local/context.js'
import type { Node } from '../../src/api/types/core-v1.js'
import { clusterIn, command } from '../support/cluster.js'
import { isOnPath, run } from '../support/programs.js'

vi.setConfig({ testTimeout: 60_000 })
const soon = { timeout: 30_000, interval: 250 }
const home = mkdtempSync(join(tmpdir(), 'quorate-kind-'))
const file = join(home, 'kind.yaml')
const cluster = clusterIn(home, 'shop')
const zone = 'topology.kubernetes.io/zone'

const config = `kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
name: shop
networking: {podSubnet: 10.10.0.0/16, serviceSubnet: 10.11.0.0/16}
nodes:
- role: control-plane
  labels: {edge: true}
  extraMounts: [{hostPath: ${JSON.stringify(home)}, containerPath: /etc/kubernetes/audit}]
  extraPortMappings: [{containerPort: 80, hostPort: 8080}]
  kubeadmConfigPatches:
  - |
    kind: ClusterConfiguration
    networking: {dnsDomain: shop.test}
    apiServer:
      extraArgs: {audit-policy-file: /etc/kubernetes/audit/policy.yaml, audit-log-path: /etc/kubernetes/audit/audit.log}
- role: worker
  labels: {${zone}: east}
- role: worker
  labels: {${zone}: west}
`

const kind = (...args: string[]) =>
  run(process.execPath, [command.replace(/\.js$/, '-kind.js'), ...args], {
    env: { QUORATE_HOME: home, KUBECONFIG: cluster.kubeconfig, QUORATE_KIND_RUNTIME: 'sim', KIND_CLUSTER_NAME: '' },
    timeoutMs: 120_000,
  })
const nodeOf = async (name: string) => JSON.parse(await cluster.kubectl('get', 'node', name, '-o', 'json')) as Node

describe.skipIf(!isOnPath('kubectl'))('a cluster from a kind file (skipped without kubectl)', () => {
  beforeAll(async () => {
    writeFileSync(join(home, 'policy.yaml'), '{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata, verbs: [create]}]}')
    writeFileSync(file, `\ufeff${config.replaceAll('\n', '\r\n')}`)
    vi.stubEnv('KIND_EXPERIMENTAL_PROVIDER', 'nerdctl')
    const created = await kind('create', 'cluster', '--config', file, '--wait', '1m', '--retain', '-v', '2', '-q')
    vi.unstubAllEnvs()
    expect(created).toMatchObject({ code: 0, stdout: '' })
    expect(created.stderr).toMatch(
      /^Warning: nodes\[0\].extraPortMappings\[0\] is not honored: simulated pods[^\n]*\nWarning: KIND_EXPERIMENTAL_PROVIDER [^\n]*\n$/,
    )
  }, 150_000)
  afterAll(async () => {
    await cluster.tryQuorate('delete', 'shop')
    rmSync(home, { recursive: true, force: true })
  })

  it('has both contexts, and doctor knows the current one as local', async () => {
    expect(await cluster.kubectl('config', 'view', '--minify', '-o', 'jsonpath={.current-context} {.clusters[0].name}')).toBe(
      'kind-shop kind-shop',
    )
    await cluster.kubectl('--context=quorate-shop', 'get', 'namespace', 'default')
    // kubectl rewrites the whole file, after which `delete` must still recognize the entries.
    await cluster.kubectl('config', 'set-context', '--current', '--namespace=default')
    const context = { ...localContext(), home }
    const access = await accessOf(context, { kubeconfig: cluster.kubeconfig })
    expect(localClusterOf(context, access)).toBe('shop')
    expect(localClusterOf(context, { ...access, server: 'https://127.0.0.1:1' })).toBeUndefined()
  })

  it('has the nodes, subnets, flags and mounts of the file', async () => {
    expect((await kind('get', 'nodes', '-n', 'shop')).stdout).toBe('cp-1\nworker-1\nworker-2\n')
    expect((await nodeOf('cp-1')).metadata.labels).toMatchObject({ edge: 'true' })
    expect((await nodeOf('worker-2')).metadata.labels).toMatchObject({ [zone]: 'west' })
    await vi.waitFor(async () => expect((await nodeOf('worker-1')).spec?.podCIDR).toMatch(/^10\.10\./), soon)
    expect(await cluster.kubectl('get', 'service', 'kubernetes', '-o', 'jsonpath={.spec.clusterIP}')).toBe('10.11.0.1')
    expect(existsSync(join(home, 'audit.log'))).toBe(true)
  })

  it('has the domain of the file in its issuer, its kubelets and its certificate', async () => {
    const get = (path: string, ...flags: string[]) => cluster.kubectl('get', '--raw', path, ...flags)
    const host = 'kubernetes.default.svc.shop.test'
    expect(JSON.parse(await get('/.well-known/openid-configuration', `--tls-server-name=${host}`)).issuer).toBe(`https://${host}`)
    expect(JSON.parse(await get('/api/v1/nodes/cp-1/proxy/configz')).kubeletconfig.clusterDomain).toBe('shop.test')
  })

  it('starts again with the same file, and rejects another one', async () => {
    const again = JSON.parse(await cluster.quorate('up', '--config', file, '-o', 'json'))
    expect(again).toMatchObject({ name: 'shop', created: false, ignored: [{ field: 'nodes[0].extraPortMappings[0]' }] })
    writeFileSync(file, config.replace('west', 'north'))
    expect((await cluster.tryQuorate('up', '--config', file)).stderr).toContain('--config does not match node worker-2')
    expect(await kind('create', 'cluster', '--name', 'shop')).toMatchObject({ code: 1, stderr: expect.stringContaining('already exists') })
  })

  it('serves metrics to kubectl top and to an autoscaler, and gives a LoadBalancer an address', async () => {
    const template = {
      metadata: { labels: { app: 'web' }, annotations: { 'sim.quorate.dev/cpu': '200m' } },
      spec: { containers: [{ name: 'web', image: 'web', resources: { requests: { cpu: '100m' } } }] },
    }
    const spec = { selector: { matchLabels: { app: 'web' } }, template }
    await cluster.kubectlWith(
      JSON.stringify({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec }),
      'create',
      '-f',
      '-',
    )
    await cluster.kubectl('rollout', 'status', 'deployment/web', '--timeout=30s')
    // The first rate covers one second, so a delay of 5 ms between a timestamp and its counter changes it by 1m.
    const [, millicores] = /^web-\S+ +(\d+)m +\d+Mi/.exec(await cluster.kubectl('top', 'pods', '--no-headers')) ?? []
    expect(Math.abs(Number(millicores) - 200)).toBeLessThanOrEqual(20)
    expect(await cluster.kubectl('top', 'nodes', '--no-headers')).toMatch(/^worker-2 +\d+m/m)
    await cluster.kubectl('expose', 'deployment/web', '--type=LoadBalancer', '--port=80')
    await cluster.kubectl('wait', 'service/web', '--for=jsonpath={.status.loadBalancer.ingress[0].ip}=172.19.0.1', '--timeout=30s')
    expect((await cluster.tryQuorate('service', 'web')).stderr).toContain('--runtime cri')
    const metrics = [{ type: 'Resource', resource: { name: 'cpu', target: { type: 'AverageValue', averageValue: '50m' } } }]
    const autoscaler = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' }, maxReplicas: 3, metrics }
    const manifest = { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: { name: 'web' }, spec: autoscaler }
    await cluster.kubectlWith(JSON.stringify(manifest), 'create', '-f', '-')
    await cluster.kubectl('wait', 'hpa/web', '--for=jsonpath={.status.currentMetrics[0].resource.name}=cpu', '--timeout=50s')
  })

  it('authorizes requests for metrics', async () => {
    const { stderr } = await cluster.tryKubectl(['get', '--raw', '/apis/metrics.k8s.io/v1beta1/nodes', '--as=guest'])
    expect(stderr).toContain('Forbidden')
  })

  it('adds nodes with labels, taints and capacity, and loses a zone', async () => {
    await cluster.quorate('node', 'add', '--zone=east', '--label=pool=gpu', '--taint=gpu:NoSchedule', '--capacity=cpu=64,example.com/gpu=2')
    expect(await nodeOf('worker-3')).toMatchObject({
      metadata: { labels: { [zone]: 'east', pool: 'gpu' } },
      spec: { taints: expect.arrayContaining([{ key: 'gpu', effect: 'NoSchedule' }]) },
      status: { capacity: { cpu: '64', 'example.com/gpu': '2' } },
    })
    const power = async (verb: string) => JSON.parse(await cluster.quorate(verb, '--zone=east', '-o', 'json')).nodes
    expect(await power('kill')).toEqual(['worker-1', 'worker-3'])
    const { nodes } = JSON.parse(await cluster.quorate('status', '-o', 'json')) as { nodes: { machine: string }[] }
    expect(nodes.map(({ machine }) => machine)).toEqual(['on', 'off', 'on', 'off'])
    expect(await power('start')).toEqual(['worker-1', 'worker-3'])
    expect(await cluster.tryQuorate('kill', '--zone=south')).toMatchObject({ code: 2, stderr: expect.stringContaining('east, west') })
  })

  it('names its single points of failure', async () => {
    expect(await cluster.quorate('status')).toMatch(
      /Embedded store +1 of 1 +1 +0\n[^]*The process store: [^]*The node cp-1: [^]*The process lb: /,
    )
  })

  it.each([
    ['create cluster --name x', 'quorate up'],
    ['delete cluster', 'quorate delete NAME'],
    ['get clusters', 'quorate list'],
    ['load docker-image app', 'quorate load IMAGE'],
  ])('points from `quorate %s` to its own command, and lists the clusters', async (line, advice) => {
    const { code, stderr } = await cluster.tryQuorate(...line.split(' '))
    expect(code).toBe(2)
    expect(stderr).toMatch(new RegExp(`${advice}[^]*Existing clusters: shop`))
  })

  it.each([
    'up x --zones 0',
    'up x --registry localhost:5001',
    'up x --runtime cri --registry http://localhost:5001',
    'up x --runtime cri --registry-mirror ../../etc=http://localhost',
    'node add --taint gpu',
    'node add --capacity cpu=many',
    'node add --control-plane --capacity cpu=1',
    'node add --control-plane --label node-role.kubernetes.io/edge=',
  ])('rejects `quorate %s` as incorrect usage', async (line) => {
    expect((await cluster.tryQuorate(...line.split(' '))).code).toBe(2)
  })

  it("exports its kubeconfig and logs, and is deleted, with kind's commands", async () => {
    expect((await kind('get', 'clusters')).stdout).toBe('shop\n')
    expect((await kind('get', 'kubeconfig', '--name', 'shop')).stdout).toContain('current-context: kind-shop')
    const taken = join(home, 'taken')
    const realKind = '- name: kind-shop\n  cluster:\n    server: https://127.0.0.1:1\n'
    writeFileSync(taken, `clusters:\n${realKind}`)
    expect((await kind('export', 'kubeconfig', '-q', '-n', 'shop', '--kubeconfig', taken)).stderr).toContain('belongs to another cluster')
    expect(readFileSync(taken, 'utf8')).toBe(`clusters:\n${realKind}`)
    const logs = join(home, 'logs')
    expect((await kind('export', 'logs', logs, '--name', 'shop')).stdout).toBe(`${logs}\n`)
    const files = readdirSync(logs, { recursive: true }).join('\n')
    expect(files).toMatch(/cp-1.pods.kube-system_kube-apiserver.*\.log/)
    expect(files).toMatch(/processes.fleet\.log/)
    expect((await kind('delete', 'cluster', '--name', 'shop')).code).toBe(0)
    expect(readFileSync(cluster.kubeconfig, 'utf8')).not.toContain('shop')
    expect(readFileSync(taken, 'utf8')).toContain(realKind)
    expect(await kind('get', 'clusters')).toMatchObject({ code: 0, stdout: '' })
  })
})
