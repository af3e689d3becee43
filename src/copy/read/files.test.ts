import { describe, expect, it } from 'vitest'
import { stringify } from 'yaml'
import { readChanges, readFileCopy } from './files.js'
import { directoryWith, dumpedLog, exported, fileWith } from './testdata/files.js'

const containers = [{ name: 'app', image: 'app' }]
const node = exported('v1', 'Node', 'node')
const pod = (name = 'p', spec = {}, metadata = {}) => exported('v1', 'Pod', name, { spec: { containers, ...spec } }, metadata)
const list = (...items) => ({ apiVersion: 'v1', items, kind: 'List' })
const typed = ({ kind, apiVersion, ...item }) => ({ kind: `${kind}List`, apiVersion, items: [item] })
const json = (value) => `${JSON.stringify(value, null, 4)}\n`
const read = (content) => readFileCopy([fileWith(content)])
const namesOf = (objects) => objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`)
const messagesOf = ({ gaps }) => gaps.map(({ message }) => message).join('\n')
const log = dumpedLog('default/p', `${json(pod('logged'))}---\n\0\xff "{`)
const ownedBy = (kind, name) => ({ ownerReferences: [{ apiVersion: 'apps/v1', kind, name, uid: 'old', controller: true }] })

describe('formats', () => {
  it.each(
    Object.entries({
      'appended YAML': stringify(list(node)) + stringify(list(pod())),
      'appended JSON': JSON.stringify(node) + JSON.stringify(pod()),
      'YAML around JSON': stringify(node) + json(pod()) + stringify(node),
      'flow style': `{ apiVersion: v1, kind: Node, metadata: { name: node, uid: a } }\n---\n${json(pod())}`,
      'a Markdown block': `\`\`\`json\n${json(list(node, pod()))}\`\`\`\n`,
      'standard error': `Warning: a: b\n${json(node)}No resources found\n${json(pod())}`,
      'UTF-16 with CRLF': Buffer.from(`\ufeff${json(list(node, pod())).replaceAll('\n', '\r\n')}`, 'utf16le'),
      'a JSON dump': Buffer.from(json(typed(node)) + log + json(typed(pod())) + log, 'latin1'),
      'a YAML dump': `${stringify(typed(node))}${log}---\n${stringify(typed(pod()))}`,
      'more than 10 MiB': `#${' '.repeat(11 * 2 ** 20)}\n${stringify(list(node, pod()))}`,
    }),
  )('reads %s', async (_, content) => expect(namesOf((await read(content)).objects)).toEqual(['Node node', 'Pod p']))

  it('reads directories and kustomizations recursively, and names a bad file', async () => {
    const app = { 'app/kustomization.yaml': 'resources: [a.yaml]', 'app/a.yaml': pod('a'), 'app/unlisted.yaml': pod('b') }
    const copy = await readFileCopy([
      directoryWith({ ...app, 'default/pods.json': typed(pod()), 'default/p/logs.txt': log, 'bad.yaml': 'kind: Pod\na: [' }),
    ])
    expect(namesOf(copy.objects)).toEqual(['Pod a', 'Pod p'])
    expect(messagesOf(copy)).toContain('bad.yaml: line')
  })

  it.each([
    ['no usable Kubernetes object', 'NAME READY\nweb 1/1\n'],
    ['is incomplete', stringify(list(node)).replace('kind: List', '')],
    ['line 5', `${JSON.stringify(node)}\n${dumpedLog('a/b', 'line\n')}a: b: c`],
  ])('rejects unusable input: %s', async (message, content) => {
    await expect(read(content)).rejects.toThrow(
      expect.objectContaining({ message: expect.stringContaining(message), remedy: expect.any(String) }),
    )
  })
})

describe('objects', () => {
  it('keeps the newest duplicate, and takes the time of the latest past event', async () => {
    const newest = pod('p', {}, { resourceVersion: '10', deletionTimestamp: '2030-01-01T00:00:00Z' })
    const copy = await read([
      newest,
      pod('p', {}, { resourceVersion: '9' }),
      exported('v1', 'Event', 'e', { lastTimestamp: '2025-02-01T00:00:00Z' }),
    ])
    expect(copy).toMatchObject({ objects: [newest], takenAtMs: Date.parse('2025-02-01') })
  })

  it('converts other versions', async () => {
    const { objects } = await read([
      exported('autoscaling/v1', 'HorizontalPodAutoscaler', 'a', { spec: { maxReplicas: 2, targetCPUUtilizationPercentage: 50 } }),
      exported('resource.k8s.io/v1alpha3', 'ResourceSlice', 'b', {
        spec: { devices: [{ name: 'a', basic: { capacity: { memory: '1Gi' } } }] },
      }),
      exported('resource.k8s.io/v1beta1', 'ResourceClaim', 'c', {
        spec: { devices: { requests: [{ name: 'a', deviceClassName: 'gpu' }] } },
      }),
    ])
    expect(objects).toMatchObject([
      { apiVersion: 'autoscaling/v2', spec: { metrics: [{ resource: { target: { averageUtilization: 50 } } }] } },
      { apiVersion: 'resource.k8s.io/v1', spec: { devices: [{ capacity: { memory: { value: '1Gi' } } }] } },
      { spec: { devices: { requests: [{ exactly: { deviceClassName: 'gpu' } }] } } },
    ])
  })

  it('names everything that it cannot load or find, in few messages', async () => {
    const spec = { nodeName: 'lost', future: 1, volumes: [{ name: 'a', persistentVolumeClaim: { claimName: 'data' } }] }
    const pods = Array.from({ length: 100 }, (_, at) => pod(`p${at}`, spec, ownedBy('ReplicaSet', `r${at}`)))
    const copy = await read([...pods, pod('bad', { containers: 1 }), exported('a.test/v1', 'Site', 's')])
    expect(copy.objects).toHaveLength(100)
    const parts = ['spec.future', 'default/bad', 'Site', 'no PodDisruptionBudget', 'r4 and 95 more', 'lost', 'default/data']
    expect(copy.gaps.map(({ message }) => message)).toEqual(parts.map((part) => expect.stringContaining(part)))
  })

  it('leaves the pods of an export without UIDs to their controllers', async () => {
    const copy = await read([
      exported('apps/v1', 'StatefulSet', 'db', {}, { uid: null }),
      pod('db-0', {}, { uid: null, ...ownedBy('StatefulSet', 'db') }),
    ])
    expect([copy.objects, namesOf(copy.manifests), copy.gaps]).toEqual([[], ['StatefulSet db'], []])
  })

  it('reads an edited export as a manifest without defaults, and rejects a typo', async () => {
    const change = (spec) => readChanges([fileWith(exported('apps/v1', 'Deployment', 'web', { spec, status: { replicas: 1 } }))])
    const metadata = { name: 'web', namespace: 'default' }
    expect(await change({ paused: false })).toEqual([{ apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec: { paused: false } }])
    await expect(change({ replica: 3 })).rejects.toThrow('spec.replica of Deployment')
  })
})

describe('values', () => {
  const templateWith = (value) => ({
    metadata: { creationTimestamp: null, labels: { env: 'prod' }, annotations: { config: value } },
    spec: {
      containers: [
        {
          name: 'app',
          env: [{ name: 'A', value }],
          command: ['sh', '-c', `login ${value}`],
          args: [`--config=${value}`, '--password', value, `-p${value}`],
          livenessProbe: { httpGet: { port: 80, path: `/?key=${value}`, httpHeaders: [{ name: 'A', value }] } },
          lifecycle: { preStop: { exec: { command: ['logout', value] } } },
        },
      ],
      volumes: [{ name: 'a', csi: { driver: 'a', volumeAttributes: { key: value } } }],
    },
  })
  const template = templateWith('canary')
  const workload = exported('apps/v1', 'StatefulSet', 'db', { spec: { template } })
  const revision = exported('apps/v1', 'ControllerRevision', 'db', { data: { spec: { template: { $patch: 'replace', ...template } } } })

  it.each(['uid', undefined])('lets no value survive (%s)', async (uid) => {
    const keys = ['kubectl.kubernetes.io/last-applied-configuration', 'kubernetes.io/change-cause', 'openshift.io/token-secret.value']
    const extra = { uid, annotations: Object.fromEntries(keys.map((key) => [key, 'canary'])), managedFields: [{ manager: 'canary' }] }
    const objects = [
      workload,
      revision,
      {
        ...pod('p', { ...template.spec, future: 'canary' }),
        status: { containerStatuses: [{ state: { terminated: { message: 'canary' } } }] },
      },
      exported('batch/v1', 'CronJob', 'a', { spec: { jobTemplate: { spec: { template } } } }),
      exported('v1', 'ConfigMap', 'a', { data: { key: 'canary' } }),
      exported('v1', 'Secret', 'a', { data: { key: 'canaryAA' }, stringData: { key: 'canary' } }),
      exported('storage.k8s.io/v1', 'StorageClass', 'a', { parameters: { key: 'canary' }, mountOptions: ['password=canary'] }),
      exported('v1', 'Secret', 'redacted', { data: { key: '<canary>' } }),
      exported('v1', 'Event', 'a', { message: 'canary' }),
      exported('a.test/v1', 'Site', 'a', { spec: 'canary' }),
    ]
    const copy = await read(objects.map((object) => ({ ...object, metadata: { ...object.metadata, ...extra } })))
    expect(uid ? copy.objects : copy.manifests).toHaveLength(7)
    expect(JSON.stringify(copy)).not.toContain('canary')
  })

  it('keeps equal templates equal, and different ones different', async () => {
    const [owner, saved, old] = (
      await read([workload, revision, exported('apps/v1', 'StatefulSet', 'old', { spec: { template: templateWith('old') } })])
    ).objects
    expect(saved.data.spec.template).toEqual({ $patch: 'replace', ...owner.spec.template })
    expect(owner.spec.template.spec).toMatchObject((await readChanges([fileWith(workload)]))[0].spec.template.spec)
    expect(old.spec.template.spec.containers[0].env).not.toEqual(owner.spec.template.spec.containers[0].env)
    expect(owner.spec.template.metadata.labels).toEqual({ env: 'prod' })
  })

  it('keeps the harmless flags of static pods', async () => {
    const kept = ['kube-apiserver', '--etcd-servers=https://10.0.0.1:2379', '--node-monitor-grace-period', '20s']
    const mirror = pod('p', { containers: [{ command: [...kept, '--token=a'] }] }, { annotations: { 'kubernetes.io/config.mirror': 'a' } })
    expect((await read(mirror)).objects[0].spec.containers[0].command).toEqual([...kept, expect.stringMatching(/^--token=removed/)])
  })
})

describe('support bundles', () => {
  it('reads "null" as empty only in an export that also has it for a time', async () => {
    const webhooks = [{ name: 'a', rules: [{ apiGroups: ['null'] }] }]
    const hook = exported('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', 'a', { webhooks }, { labels: { a: 'null' } })
    const quoted = { ...pod(), status: { conditions: [{ type: 'Ready', lastProbeTime: 'null' }] } }
    expect((await read(hook)).objects).toMatchObject([hook])
    expect((await read([hook, quoted])).objects).toMatchObject([
      { metadata: { labels: { a: '' } }, webhooks: [{ rules: [{ apiGroups: [''] }] }] },
      { kind: 'Pod' },
    ])
  })

  it('removes masked addresses', async () => {
    const ip = '***HIDDEN***'
    const { objects } = await read([
      { ...pod('p', { hostAliases: [{ ip }], dnsConfig: { nameservers: [ip] } }), status: { podIP: ip, hostIPs: [{ ip }] } },
      { ...node, spec: { podCIDR: `${ip}/24` }, status: { addresses: [{ type: 'InternalIP', address: ip }] } },
      exported('v1', 'Service', 'a', { spec: { clusterIP: ip, externalIPs: [ip] } }),
      exported('discovery.k8s.io/v1', 'EndpointSlice', 'a', { addressType: 'IPv4', endpoints: [{ addresses: [ip] }] }),
      exported('v1', 'Service', 'headless', { spec: { clusterIP: 'None' } }),
    ])
    expect(JSON.stringify(objects)).not.toContain(ip)
    expect(objects[4].spec.clusterIP).toBe('None')
  })
})

it.each(['uid', undefined])('finds the calls to Services, and keeps no value (%s)', async (uid) => {
  const container = {
    name: 'app',
    command: null,
    env: [
      { name: 'DB_URL', value: 'postgres://me:canary@db:5432/a' },
      { name: 'API_HOST', value: 'canary.example.com' },
    ],
    args: ['--cache=cache.default.svc:6379'],
    envFrom: [{ configMapRef: { name: 'variables' } }],
    volumeMounts: [{ name: 'files', mountPath: '/etc' }],
  }
  const called = ['queue', 'db', 'cache', 'search']
  const copy = await read([
    pod('p', { containers: [container], volumes: [{ name: 'files', configMap: { name: 'files' } }] }, { uid }),
    exported('v1', 'ConfigMap', 'variables', { data: { QUEUE_HOST: 'queue' } }),
    exported('v1', 'ConfigMap', 'files', { data: { 'app.ini': 'host = search\n# host = unused' } }),
    ...[...called, 'unused'].map((name) => exported('v1', 'Service', name)),
  ])
  expect(copy.calls).toEqual(
    called.map((name) => ({ caller: { kind: 'Pod', namespace: 'default', name: 'p' }, service: `default/${name}` })),
  )
  expect(JSON.stringify(copy)).not.toContain('canary')
})

it('puts manifests without a namespace into the given one', async () => {
  const manifest = (kind, metadata) => ({ apiVersion: 'v1', kind, metadata })
  const file = fileWith(
    list(manifest('ConfigMap', { name: 'a' }), manifest('ConfigMap', { name: 'b', namespace: 'default' }), manifest('Node', { name: 'c' })),
  )
  for (const manifests of [(await readFileCopy([file], 'shop')).manifests, await readChanges([file], 'shop')])
    expect(manifests.map(({ metadata }) => metadata.namespace)).toEqual(['shop', 'default', undefined])
})
