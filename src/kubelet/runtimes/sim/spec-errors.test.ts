import { afterEach, beforeEach, expect, test } from 'vitest'
import type { Container, PodSpec } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import { SimKubelet } from '../../testdata/sim-kubelet.js'
import { SimRuntime } from './sim-runtime.js'

let node: SimKubelet
beforeEach(async () => {
  node = await SimKubelet.start((options) => new SimRuntime(options), { simulation: {} })
  await node.api.client.resource(resources.configMaps).create({ metadata: { namespace: 'default', name: 'settings' }, data: { DIR: 'a' } })
})
afterEach(() => node.stop())

const other = { name: 'other', image: 'app' }
const named = { httpGet: { port: 'http' } }
const ports = [{ name: 'http', containerPort: 80 }]
const limit = (memory: string) => ({ resources: { limits: { memory } } })
const mount = (subPathExpr: string) => ({ volumeMounts: [{ name: 'data', mountPath: '/data', subPathExpr }] })
const cpuOf = (containerName: string) => ({ resourceFieldRef: { containerName, resource: 'limits.cpu' } })
const cpuFile = (container: string) => ({ volumes: [{ name: 'info', downwardAPI: { items: [{ path: 'cpu', ...cpuOf(container) }] } }] })
const gitRepo = { volumes: [{ name: 'code', gitRepo: { repository: 'https://example.com/app.git' } }] }

async function run(container: Partial<Container>, spec: Partial<PodSpec> = {}) {
  const containers = [{ name: 'main', image: 'app', ...container }, ...(spec.containers ?? [])]
  await node.run('web', { volumes: [{ name: 'data', emptyDir: {} }], ...spec, containers })
  await node.turns(1_000)
  const pod = await node.get('web')
  const warnings = (await node.eventsOf('web')).filter(({ type }) => type === 'Warning').map(({ message }) => message)
  const isReady = pod.status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True'
  return { pod, isReady, warnings, status: pod.status?.containerStatuses?.[0] }
}

test.each<[string, Partial<Container>, Partial<PodSpec>?]>([
  ['Readiness probe errored and resulted in unknown state: port "http" not found', { readinessProbe: named }],
  ['Startup probe errored', { startupProbe: { tcpSocket: { port: 'http' } } }],
  ['Startup probe errored', {}, { initContainers: [{ ...other, restartPolicy: 'Always', startupProbe: named }] }],
  ['missing value for DIR', mount('$(DIR)')],
  ['missing value for FILE', { ...mount('$(DIR)/$(FILE)'), envFrom: [{ configMapRef: { name: 'settings' } }] }],
  ['missing value for DIR', { ...mount('$(DIR)'), envFrom: [{ secretRef: { name: 'absent', optional: true } }] }],
  ['Failed to create pod sandbox: container init was OOM-killed', limit('512')],
  ['Failed to create pod sandbox: container init was OOM-killed', {}, limit('512m')],
  ['Error: container init was OOM-killed', limit('2Mi'), { containers: [other] }],
  ['Cwd must be an absolute path', { workingDir: 'app' }],
  ['executable file not found', { command: [''] }],
  ['container absent not found', { env: [{ name: 'CPU', valueFrom: cpuOf('absent') }] }],
  ['volume "info" : container absent not found', { volumeMounts: [{ name: 'info', mountPath: '/info' }] }, cpuFile('absent')],
  ['no volume plugin matched', { volumeMounts: [{ name: 'code', mountPath: '/code' }] }, gitRepo],
  ['breaks non-root policy', { securityContext: { runAsNonRoot: true, runAsUser: 0 } }],
  ['InvalidImageName', { image: 'App' }],
])('a pod never becomes ready, and reports: %s', async (message, container, spec) => {
  const { isReady, warnings } = await run(container, spec)
  expect(warnings).toContainEqual(expect.stringContaining(message))
  expect(isReady).toBe(false)
})

test.each<[Partial<Container>, Partial<PodSpec>?]>([
  [{ ports, readinessProbe: named, startupProbe: named, livenessProbe: { tcpSocket: { port: 81 } } }],
  [{ ...mount('$(DIR)'), envFrom: [{ configMapRef: { name: 'settings' } }] }],
  [limit('4Mi')],
  [limit('0')],
  [{}, gitRepo],
  [{}, cpuFile('absent')],
  [{ workingDir: '/app', command: ['app', ''] }],
  [{ workingDir: 'C:\\app' }],
  [{ env: [{ name: 'CPU', valueFrom: cpuOf('main') }], volumeMounts: [{ name: 'info', mountPath: '/info' }] }, cpuFile('main')],
])('a pod with %j becomes ready', async (container, spec) => {
  expect(await run(container, spec)).toMatchObject({ isReady: true, warnings: [] })
})

test.each([
  [undefined, 'no CSIDriver object'],
  [['Persistent'], 'only supports ["Persistent"]'],
  [['Ephemeral'], undefined],
])('an inline CSI volume needs a CSIDriver with its mode: %j', async (volumeLifecycleModes, message) => {
  const driver = 'secrets.example.com'
  if (volumeLifecycleModes)
    await node.api.client.resource(resources.csiDrivers).create({ metadata: { name: driver }, spec: { volumeLifecycleModes } })
  const result = await run({ volumeMounts: [{ name: 'keys', mountPath: '/keys' }] }, { volumes: [{ name: 'keys', csi: { driver } }] })
  expect(result).toMatchObject({ isReady: !message, warnings: message ? [expect.stringContaining(message)] : [] })
})

test('a liveness probe that cannot run is reported, and restarts nothing', async () => {
  const warnings = [expect.stringContaining('Liveness probe errored')]
  expect(await run({ livenessProbe: named })).toMatchObject({ isReady: true, warnings, status: { restartCount: 0 } })
})

test('a process that cannot start fails a pod that does not restart', async () => {
  const { pod, status } = await run({ workingDir: 'app' }, { restartPolicy: 'Never' })
  expect(status?.state?.terminated).toMatchObject({ reason: 'StartError', exitCode: 128 })
  expect(pod.status?.phase).toBe('Failed')
})

test.each([true, false])('an adopted container with such a startup probe keeps its readiness of %s', async (ready) => {
  const { pod, status } = await run({ startupProbe: named })
  const next = new SimRuntime({ clock: node.clock, version: '0' })
  next.adoptPod({ ...pod, status: { ...pod.status, containerStatuses: status && [{ ...status, ready }] } })
  await node.turns(60_000)
  expect(next.pod(pod.metadata.uid ?? '')?.containers).toMatchObject([{ ready, started: ready }])
})
