/** Tests `quorate up --distribution upstream` with simulated workers, as an ordinary user. */
import { X509Certificate } from 'node:crypto'
import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { dayMs } from '../../../src/base/duration.js'
import { createCa, createLeaf } from '../../../src/pki/certificates.js'
import { reissue } from '../../../src/pki/reissue.js'
import type { TestCluster } from '../../support/cluster.js'
import { type PlainUser, plainUser } from '../../support/hosts/plain-user.js'
import { must } from '../../support/programs.js'
import { toleratesOneNode } from '../../support/tolerance.js'
import { defaultMinor, processesUnder, soon, upUpstream } from './local-cluster.js'
import { servedMinor } from './releases.js'

const timeout = 600_000
let user: PlainUser | undefined
let files: string

beforeAll(() => {
  user = process.getuid?.() === 0 ? plainUser() : undefined
  files = mkdtempSync(join(tmpdir(), 'quorate-kind-'))
  chmodSync(files, 0o755)
})
afterAll(() => {
  user?.close()
  rmSync(files, { recursive: true })
})

function kindFlag(name: string, fields: object): string {
  const file = join(files, `${name}.json`)
  writeFileSync(file, JSON.stringify({ kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', ...fields }), { mode: 0o644 })
  return `--config=${file}`
}

const patch = (fields: object): string[] => [JSON.stringify({ kind: 'ClusterConfiguration', ...fields })]
const statusOf = async (cluster: TestCluster) => JSON.parse(await cluster.quorate('status', '-o', 'json'))
const apply = (cluster: TestCluster, ...items: object[]) =>
  cluster.kubectlWith(JSON.stringify({ apiVersion: 'v1', kind: 'List', items }), 'apply', '-f', '-')

/** Succeeds only if an API server, a controller manager, a scheduler and a kubelet all work. */
async function deploy(cluster: TestCluster, name: string): Promise<void> {
  await vi.waitFor(() => cluster.kubectl('create', 'deployment', name, '--image=nginx'), soon)
  await vi.waitFor(() => cluster.kubectl('wait', '--for=condition=Available', `deployment/${name}`, '--timeout=20s'), soon)
}

const expectHealthy = (cluster: TestCluster) =>
  vi.waitFor(async () => expect(JSON.parse((await cluster.tryQuorate('doctor', '-o', 'json')).stdout).causes).toEqual([]), soon)

async function expectRestore(cluster: TestCluster): Promise<void> {
  const file = join(cluster.home, 'snapshot.db')
  await cluster.kubectl('create', 'configmap', 'before')
  await cluster.quorate('etcd', 'snapshot', 'save', file, '-c', cluster.name)
  await cluster.kubectl('create', 'configmap', 'after')
  await cluster.quorate('etcd', 'snapshot', 'restore', file, '-c', cluster.name, '--force')
  expect(await cluster.kubectl('get', 'configmaps', '-o', 'name')).toBe('configmap/before\nconfigmap/kube-root-ca.crt\n')
  await deploy(cluster, 'restored')
}

describe.each(['1.34', servedMinor])('three control planes of v%s', { timeout }, (minor) => {
  let cluster: TestCluster
  const nodeRoot = (node: string): string => join(cluster.home, 'clusters', cluster.name, 'nodes', node)
  beforeAll(async () => {
    cluster = await upUpstream(minor, 'real', [], user)
  }, timeout)
  afterAll(() => cluster?.remove(), timeout)

  it("runs upstream's binaries, and says so", async () => {
    const release = { distribution: 'upstream', kubernetesVersion: expect.stringContaining(`v${minor}.`) }
    expect(await statusOf(cluster)).toMatchObject({ ...release, state: 'Running', store: { kind: 'stacked', quorum: 2 } })
    expect(JSON.parse(await cluster.quorate('list', '-o', 'json'))).toMatchObject([release])
    expect(JSON.parse(await cluster.quorate('up', cluster.name, '-o', 'json'))).toMatchObject({ ...release, started: [] })
    expect(JSON.parse(await cluster.kubectl('get', '--raw=/version')).gitVersion).toMatch(new RegExp(`^v${minor}\\.\\d+$`))
    const versions = await cluster.kubectl('get', 'nodes', '-o', 'jsonpath={.items[*].status.nodeInfo.kubeletVersion}')
    expect(versions.split(' ')).toEqual(Array(5).fill(release.kubernetesVersion))
    expect(await cluster.quorate('logs', 'kube-scheduler/cp-2')).toMatch(/server\.go:\d+\] "Starting Kubernetes Scheduler"/)
    expect(JSON.parse(await cluster.quorate('doctor', '-o', 'json')).causes).toEqual([])
  })

  it('listens only on the loopback address', async () => {
    const sockets = (await must('ss', ['-Hltnp'])).split('\n')
    const pids = (await must('pgrep', ['-f', cluster.home])).trim().split('\n')
    const addresses = sockets.filter((line) => pids.some((pid) => line.includes(`pid=${pid},`))).map((line) => line.split(/\s+/)[3])
    expect(addresses.length).toBeGreaterThan(20)
    expect(addresses.filter((address) => !address?.startsWith('127.0.0.1:'))).toEqual([])
  })

  it('serves logs, exec, metrics, volumes and LoadBalancer addresses, and passes e2e', async () => {
    expect(await cluster.kubectl('top', 'nodes')).toContain('worker-2')
    await cluster.kubectl('run', 'talker', '--image=nginx', '--annotations=sim.quorate.dev/logs=hello')
    await cluster.kubectl('wait', '--for=condition=Ready', 'pod/talker', '--timeout=100s')
    expect(await cluster.kubectl('logs', 'talker')).toContain('hello')
    expect(await cluster.tryKubectl(['exec', 'talker', '--', 'ls'])).toMatchObject({
      code: 126,
      stderr: expect.stringContaining('simulated'),
    })
    await cluster.kubectl('expose', 'pod/talker', '--port=80', '--type=LoadBalancer')
    await vi.waitFor(async () => expect(await cluster.kubectl('get', 'service', 'talker')).toContain('172.19.'), soon)
    expect(await cluster.quorate('e2e')).toMatch(/passed +storage\/volume/)
  })

  it('provisions and deletes a volume of a class that names the in-tree provisioner', async () => {
    const metadata = { name: 'in-tree' }
    const spec = { storageClassName: 'in-tree', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
    await apply(
      cluster,
      { apiVersion: 'storage.k8s.io/v1', kind: 'StorageClass', metadata, provisioner: 'kubernetes.io/host-path' },
      { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec },
    )
    await vi.waitFor(async () => expect(await cluster.kubectl('get', 'pvc/in-tree')).toContain('Bound'), soon)
    await cluster.kubectl('delete', 'pvc/in-tree', 'storageclass/in-tree')
    await vi.waitFor(async () => expect(await cluster.kubectl('get', 'pv')).not.toContain('in-tree'), soon)
  })

  it('calls a webhook on this machine through the Service of a simulated pod', async () => {
    const ca = await createCa('webhook', { nowMs: Date.now() })
    const pair = await createLeaf(ca, { commonName: 'hook', usages: ['server'], dnsNames: ['hook.default.svc'], nowMs: Date.now() })
    const deny = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      const { apiVersion, kind, request: asked } = (await json(request)) as { apiVersion: string; kind: string; request: { uid: string } }
      response.end(JSON.stringify({ apiVersion, kind, response: { uid: asked.uid, allowed: false, status: { message: 'not today' } } }))
    }
    const server = createServer(pair, (request, response) => void deny(request, response))
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    onTestFinished(async () => {
      server.close()
      await cluster.kubectl('delete', 'validatingwebhookconfiguration', 'hook')
    })
    await cluster.kubectl('expose', 'pod/talker', '--name=hook', '--port=443', `--target-port=${(server.address() as AddressInfo).port}`)
    const webhook = {
      name: 'hook.example.com',
      admissionReviewVersions: ['v1'],
      sideEffects: 'None',
      clientConfig: { service: { namespace: 'default', name: 'hook' }, caBundle: Buffer.from(ca.cert).toString('base64') },
      rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['secrets'] }],
    }
    const type = { apiVersion: 'admissionregistration.k8s.io/v1', kind: 'ValidatingWebhookConfiguration' }
    await apply(cluster, { ...type, metadata: { name: 'hook' }, webhooks: [webhook] })
    const attempt = () => cluster.tryKubectl(['create', 'secret', 'generic', 'any', '--dry-run=server'])
    await vi.waitFor(async () => expect((await attempt()).stderr).toContain('not today'), soon)
  })

  it('survives the loss of the leading control plane node, which leaves no process', async () => {
    const leader: string = (await statusOf(cluster)).leaders['kube-controller-manager']
    expect(await cluster.quorate('logs', `kube-controller-manager/${leader}`)).toMatch(/successfully acquired lease/i)
    await cluster.quorate('kill', leader)
    expect(processesUnder(nodeRoot(leader))).toEqual([])
    await deploy(cluster, 'after-loss')
    expect((await statusOf(cluster)).leaders['kube-controller-manager']).toMatch(new RegExp(`^(?!${leader})cp-\\d$`))
    expect((await cluster.tryQuorate('doctor')).stdout).toContain(`quorate start ${leader}`)
    await vi.waitFor(async () => expect(await cluster.kubectl('top', 'node', 'worker-1')).toContain('worker-1'), soon)
    await cluster.quorate('start', leader)
    await expectHealthy(cluster)
  })

  it('restarts a killed component, and pauses, resumes and stops a node', async () => {
    const apiServer = async () =>
      (await statusOf(cluster)).components.find(({ name, node }: Record<string, string>) => `${name}/${node}` === 'kube-apiserver/cp-2')
    const { restarts } = await apiServer()
    await cluster.quorate('kill', 'kube-apiserver/cp-2')
    await vi.waitFor(async () => expect(await apiServer()).toMatchObject({ ready: true, restarts: restarts + 1 }), soon)
    await cluster.quorate('pause', 'cp-3')
    await deploy(cluster, 'while-paused')
    await cluster.quorate('resume', 'cp-3')
    await vi.waitFor(async () => expect((await statusOf(cluster)).tolerance).toMatchObject(toleratesOneNode), soon)
    await cluster.quorate('stop', 'cp-1')
    expect(processesUnder(nodeRoot('cp-1'))).toEqual([])
  })

  it('keeps its data over down and up, which renews a certificate', async () => {
    await cluster.quorate('down', cluster.name)
    expect(processesUnder(cluster.home)).toEqual([])
    const pki = (file: string): string => join(nodeRoot('cp-1'), 'etc/kubernetes/pki', file)
    const ca = { cert: readFileSync(pki('ca.crt'), 'utf8'), key: readFileSync(pki('ca.key'), 'utf8') }
    writeFileSync(pki('apiserver.crt'), reissue(new X509Certificate(readFileSync(pki('apiserver.crt'))), ca, Date.now() - 400 * dayMs))
    expect(JSON.parse(await cluster.quorate('up', cluster.name, '-o', 'json')).renewed).toEqual([pki('apiserver.crt')])
    expect(await cluster.kubectl('get', 'deployments')).toContain('after-loss')
  })

  it('restores a snapshot', () => expectRestore(cluster))

  it('leaves no process after delete, not even of a paused node', async () => {
    await cluster.quorate('pause', 'cp-2')
    await cluster.quorate('delete', cluster.name)
    expect(processesUnder(cluster.home)).toEqual([])
  })
})

describe('other layouts', { timeout }, () => {
  async function up(minor: string, ...flags: string[]): Promise<TestCluster> {
    const cluster = await upUpstream(minor, 'other', flags, user)
    onTestFinished(() => cluster.remove(), timeout)
    return cluster
  }

  it('adds and removes nodes and restores a snapshot with v1.31 and external etcd', async () => {
    const cluster = await up('1.31', '--etcd=external', '--control-planes=1', '--workers=1')
    await cluster.quorate('node', 'add', '--control-plane')
    await cluster.quorate('node', 'add')
    await cluster.quorate('node', 'remove', 'cp-1')
    await cluster.quorate('node', 'remove', 'worker-1')
    await deploy(cluster, 'moved')
    expect(await cluster.kubectl('get', 'nodes', '-o', 'name')).toBe('node/cp-2\nnode/worker-2\n')
    await expectRestore(cluster)
    await expectHealthy(cluster)
  })

  it('passes on the gates, APIs and flags of a kind file, and runs pods as processes', async () => {
    const config = kindFlag('gates', {
      featureGates: { MutatingAdmissionPolicy: true },
      runtimeConfig: { 'admissionregistration.k8s.io/v1beta1': 'true' },
      kubeadmConfigPatches: patch({ apiServer: { extraArgs: { 'service-node-port-range': '31000-31001' } } }),
    })
    const cluster = await up('1.34', config, '--runtime=process')
    expect(await cluster.kubectl('api-resources')).toContain('mutatingadmissionpolicies')
    const outOfRange = await cluster.tryKubectl(['create', 'service', 'nodeport', 'any', '--tcp=80', '--node-port=30000'])
    expect(outOfRange.stderr).toContain('31000-31001')
    await cluster.kubectl('run', 'real', '--image=busybox', '--restart=Never', '--command', '--', 'expr', '6', '*', '7')
    await vi.waitFor(async () => expect(await cluster.kubectl('logs', 'real')).toBe('42\n'), soon)
    await cluster.kubectl('run', 'idle', '--image=busybox', '--command', '--', 'sleep', '600')
    await cluster.kubectl('wait', '--for=condition=Ready', 'pod/idle', '--timeout=100s')
    const input = 'line\n'.repeat(500_000)
    const { code, stdout } = await cluster.tryKubectl(['exec', '-i', 'idle', '--', 'sh', '-c', 'cat; exit 3'], { input })
    expect({ code, length: stdout.length }).toEqual({ code: 3, length: input.length })
  })

  it('fails with the message of a component that rejects a flag', async () => {
    const config = kindFlag('typo', { kubeadmConfigPatches: patch({ scheduler: { extraArgs: { 'no-such-flag': '1' } } }) })
    await expect(upUpstream(defaultMinor, 'typo', [config], user)).rejects.toThrow(/kube-scheduler\/cp-1 .*unknown flag: --no-such-flag/s)
  })
})
