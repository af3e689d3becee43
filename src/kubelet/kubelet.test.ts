import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import type { RunningComponent } from '../base/component.js'
import { silentLogger } from '../base/logger.js'
import { seededRandom } from '../base/random.js'
import { VirtualClock } from '../base/virtual-clock.js'
import type { Node, Pod } from '../api/types/core-v1.js'
import { resources } from '../client/resources.js'
import { restClient } from '../client/rest-client.js'
import { FaultyTransport } from '../client/testdata/faulty-transport.js'
import { type TestApiServer, testApiServer } from '../client/testdata/api-server.js'
import { staticPodOf } from './files/static-pod.js'
import { type Kubelet, startKubelet } from './kubelet.js'
import { NativeRuntime } from './runtimes/native/native-runtime.js'
import { componentProgram } from './runtimes/native/program.js'

/** A fake component that runs until it is stopped or failed. */
class Daemon implements RunningComponent {
  readonly ready = Promise.resolve()
  readonly done: Promise<void>
  fail: (error: Error) => void = () => undefined
  #finish: () => void = () => undefined

  constructor() {
    this.done = new Promise((resolve, reject) => {
      this.#finish = resolve
      this.fail = reject
    })
    this.done.catch(() => undefined)
  }

  async stop(): Promise<void> {
    this.#finish()
  }
}

let clock: VirtualClock
let api: TestApiServer
let wire: FaultyTransport
let kubelet: Kubelet
let runtime: NativeRuntime
let dir: string
let daemons: Daemon[]

beforeEach(async () => {
  clock = new VirtualClock()
  api = await testApiServer(clock)
  wire = new FaultyTransport(api.transport)
  dir = mkdtempSync(join(tmpdir(), 'kubelet-'))
  daemons = []
  runtime = new NativeRuntime({
    clock,
    random: seededRandom(1),
    logger: silentLogger,
    version: '0.0.0',
    logsDir: dir,
    program: (name) =>
      name === 'daemon'
        ? Promise.resolve(
            componentProgram('daemon', (argv, write) => {
              const unknown = argv.find((argument) => !argument.startsWith('--name='))
              if (unknown) throw new Error(`unknown flag: ${unknown}`)
              write('stderr', `started with ${argv.join(' ')}\n`)
              const daemon = new Daemon()
              daemons.push(daemon)
              return daemon
            }),
          )
        : undefined,
  })
  kubelet = startKubelet({
    clock,
    random: seededRandom(3),
    logger: silentLogger,
    runtime,
    client: restClient(wire),
    node: {
      name: 'cp-1',
      ips: ['172.18.0.2'],
      capacity: { cpu: '4', memory: '8Gi', pods: '110' },
      info: {
        architecture: 'amd64',
        bootID: '',
        containerRuntimeVersion: 'native://0',
        kernelVersion: '',
        kubeProxyVersion: '',
        kubeletVersion: 'v1.36.0',
        machineID: '',
        operatingSystem: 'linux',
        osImage: '',
        systemUUID: '',
      },
    },
  })
})

afterEach(async () => {
  await kubelet.stop()
  await runtime.stopAll({ crash: true })
  await api.stop()
  rmSync(dir, { recursive: true, force: true })
})

const manifest = (flag: string, name = 'daemon') => `
apiVersion: v1
kind: Pod
metadata: {name: ${name}, namespace: kube-system, labels: {tier: control-plane}}
spec:
  hostNetwork: true
  priorityClassName: system-node-critical
  containers: [{name: main, image: 'quorate/daemon:v1', command: [daemon, ${flag}]}]
`
const staticPod = (flag: string) => staticPodOf(manifest(flag), { nodeName: 'cp-1', file: '/m/daemon.yaml', seenAtMs: clock.now() })

async function turns(advanceMs = 0) {
  await clock.advance(advanceMs)
  for (let i = 0; i < 40; i++) await clock.advance(0)
}

const mirror = () => api.client.resource<Pod>(resources.pods).get('kube-system', 'daemon-cp-1')
const mainStatus = async () => (await mirror()).status?.containerStatuses?.[0]
async function logOf(previous = false): Promise<string> {
  const [pod] = [...runtime.pods()]
  let text = ''
  for await (const chunk of runtime.logs(pod?.uid ?? '', 'main', { previous })) text += Buffer.from(chunk).toString()
  return text
}

test('static pods run while the API server is down, and get mirror pods after the node registers', async () => {
  wire.down = true
  kubelet.setStaticPods([staticPod('--name=a')])
  await turns(3_000)
  expect(daemons).toHaveLength(1)
  wire.down = false
  await turns(30_000)
  const node = await api.client.resource<Node>(resources.nodes).get('', 'cp-1')
  const pod = await mirror()
  const { annotations = {} } = pod.metadata
  expect(annotations['kubernetes.io/config.source']).toBe('file')
  expect(annotations['kubernetes.io/config.mirror']).toBe(annotations['kubernetes.io/config.hash'])
  expect(pod.metadata.ownerReferences).toEqual([{ apiVersion: 'v1', kind: 'Node', name: 'cp-1', uid: node.metadata.uid, controller: true }])
  expect(pod.status).toMatchObject({ phase: 'Running', hostIP: '172.18.0.2', podIP: '172.18.0.2' })
  expect(pod.status?.conditions?.find(({ type }) => type === 'Ready')?.status).toBe('True')
  expect(await logOf()).toBe('started with --name=a\n')
})

test('the watches end their backoff when the node has registered', async () => {
  await turns()
  await kubelet.stop()
  wire.down = true
  const node = kubelet.node.description
  kubelet = startKubelet({ clock, random: seededRandom(3), logger: silentLogger, runtime, client: restClient(wire), node })
  await turns(60_000)
  expect(kubelet.synced).toBe(false)
  wire.down = false
  while (!kubelet.node.registered) await turns(500)
  await turns()
  expect(kubelet.synced).toBe(true)
})

test.each([true, false])('failed writes end their backoff only if a static pod becomes ready: %s', async (becomesReady) => {
  await turns()
  await kubelet.stop()
  let isReady = false
  const probe = async () => {
    if (!isReady) throw new Error('connection refused')
  }
  const node = kubelet.node.description
  kubelet = startKubelet({ clock, random: seededRandom(3), logger: silentLogger, runtime, client: restClient(wire), node, probe })
  await turns(1_000)
  wire.down = true
  const pod = staticPod('--name=a')
  pod.spec.containers[0].readinessProbe = { tcpSocket: { port: 6443 }, periodSeconds: 1, successThreshold: 1, failureThreshold: 3 }
  kubelet.setStaticPods([pod])
  await turns(60_000)
  const mirrorWrites = () => wire.paths.filter((path) => path.endsWith('/kube-system/pods')).length
  const failed = mirrorWrites()
  // The next attempt starts a whole backoff.
  while (mirrorWrites() === failed) await turns(100)
  wire.down = false
  isReady = becomesReady
  await turns(1_500)
  expect(await mirror().then(Boolean, () => false)).toBe(becomesReady)
})

test('an unknown flag exits with code 1 and a message, and a fixed manifest starts immediately', async () => {
  kubelet.setStaticPods([staticPod('--nonsense')])
  await turns(5_000)
  const broken = await mainStatus()
  expect(broken?.state?.waiting?.reason).toBe('CrashLoopBackOff')
  expect(broken?.lastState?.terminated).toMatchObject({ exitCode: 1, reason: 'Error', message: 'unknown flag: --nonsense' })
  expect(await logOf()).toBe('Error: unknown flag: --nonsense\n')
  kubelet.setStaticPods([staticPod('--name=b')])
  await turns(500)
  expect(daemons).toHaveLength(1)
  expect(await mainStatus()).toMatchObject({ ready: true, restartCount: 0 })
  expect(readdirSync(dir)).toHaveLength(1)
})

test('a failed component restarts immediately, then with backoff, and its error is in the previous log', async () => {
  kubelet.setStaticPods([staticPod('--name=a')])
  await turns(1_000)
  daemons[0]?.fail(new Error('lost the store'))
  await turns(500)
  expect(daemons).toHaveLength(2)
  expect(await mainStatus()).toMatchObject({
    ready: true,
    restartCount: 1,
    lastState: { terminated: { exitCode: 1, message: 'lost the store' } },
  })
  expect(await logOf(true)).toBe('started with --name=a\nError: lost the store\n')
  daemons[1]?.fail(new Error('again'))
  await turns(5_000)
  expect(daemons).toHaveLength(2)
  await turns(6_000)
  expect(daemons).toHaveLength(3)
})

test('an uncaught error terminates the components like a panic, and they restart', async () => {
  kubelet.setStaticPods([staticPod('--name=a')])
  await turns(1_000)
  runtime.panic(new Error('x is not a function'))
  await turns(500)
  expect(await mainStatus()).toMatchObject({
    ready: true,
    restartCount: 1,
    lastState: { terminated: { exitCode: 2, message: 'panic: x is not a function' } },
  })
  expect(await logOf(true)).toContain('panic: Error: x is not a function')
})

test('killing a component is a crash: exit code 137, restarted', async () => {
  kubelet.setStaticPods([staticPod('--name=a')])
  await turns(1_000)
  expect(runtime.crash('kube-system', 'daemon-cp-1', 'main')).toBe(true)
  await turns(500)
  expect(await mainStatus()).toMatchObject({ restartCount: 1, lastState: { terminated: { exitCode: 137, reason: 'Error' } } })
})

test('a deleted mirror pod is recreated without a restart, and one without a manifest is deleted', async () => {
  kubelet.setStaticPods([staticPod('--name=a')])
  await turns(1_000)
  const before = await mirror()
  await api.client.resource<Pod>(resources.pods).delete('kube-system', 'daemon-cp-1')
  await turns(1_000)
  const after = await mirror()
  expect(after.metadata.uid).not.toBe(before.metadata.uid)
  expect(after.status?.phase).toBe('Running')
  expect(daemons).toHaveLength(1)
  kubelet.setStaticPods([])
  await turns(1_000)
  await expect(mirror()).rejects.toMatchObject({ reason: 'NotFound' })
  expect([...runtime.pods()]).toEqual([])
})

test("node events have the Node's UID, also those from before the registration", async () => {
  kubelet.nodeEvent('Warning', 'Early', 'recorded before the Node exists')
  await turns(1_000)
  const { uid } = (await api.client.resource<Node>(resources.nodes).get('', 'cp-1')).metadata
  const { items } = await api.client.resource(resources.events).list({ fieldSelector: `involvedObject.uid=${uid}` })
  expect(items.map(({ reason }) => reason)).toEqual(expect.arrayContaining(['Early', 'Starting', 'NodeReady']))
})

test('a kubelet without CSI drivers creates a CSINode that its Node owns', async () => {
  await turns(1_000)
  const { uid } = (await api.client.resource<Node>(resources.nodes).get('', 'cp-1')).metadata
  const csiNode = await api.client.resource(resources.csiNodes).get('', 'cp-1')
  expect(csiNode.metadata.ownerReferences).toEqual([{ apiVersion: 'v1', kind: 'Node', name: 'cp-1', uid }])
})

test('a pod from the API cannot preempt other pods by claiming to be static', async () => {
  await api.client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
  const pods = api.client.resource<Pod>(resources.pods)
  const container = { name: 'main', image: 'quorate/daemon:v1', resources: { requests: { cpu: '3' } } }
  for (const [name, source] of [
    ['first', 'api'],
    ['forged', 'file'],
  ] as const) {
    const metadata = { name, namespace: 'default', annotations: { 'kubernetes.io/config.source': source } }
    await pods.create({ metadata, spec: { nodeName: 'cp-1', containers: [container] } })
    await turns(1_000)
  }
  expect((await pods.get('default', 'first')).status?.phase).toBe('Running')
  expect((await pods.get('default', 'forged')).status?.reason).toBe('OutOfcpu')
})
