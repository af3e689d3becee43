import { afterEach, beforeEach, expect, test } from 'vitest'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'

/** Tests RestartAllContainers, in which one container's exit restarts the whole pod in place (KEP-5532). */
let node: SimKubelet
beforeEach(async () => {
  node = await SimKubelet.start((options) => new SimRuntime(options))
})
afterEach(() => node.stop())

const rule = { action: 'RestartAllContainers', exitCodes: { operator: 'In', values: [88] } }
const trigger = { name: 'watcher', image: 'i', restartPolicy: 'Never', restartPolicyRules: [rule] }
/** The watcher container exits once with code 88, after ten seconds. */
const once = {
  'sim.quorate.dev/watcher.exit-after': '10s',
  'sim.quorate.dev/watcher.exit-code': '88',
  'sim.quorate.dev/watcher.failures': '1',
}

test('init containers run again before the others, and the pod keeps its IP and phase', async () => {
  const spec = {
    restartPolicy: 'Never' as const,
    initContainers: [{ name: 'init', image: 'i' }],
    containers: [{ name: 'main', image: 'i' }, trigger],
  }
  await node.run('web', spec, once)
  const before = await node.get('web')
  expect(before.status).toMatchObject({ phase: 'Running', containerStatuses: [{ restartCount: 0 }, { restartCount: 0 }] })
  expect(before.status?.conditions?.find(({ type }) => type === 'AllContainersRestarting')).toMatchObject({ status: 'False' })
  const phases = new Set<string | undefined>()
  for (let second = 0; second < 10; second++) {
    await node.turns(1_000)
    phases.add((await node.get('web')).status?.phase)
  }
  expect([...phases].filter((phase) => phase === 'Failed' || phase === 'Succeeded')).toEqual([])
  const { status } = await node.get('web')
  expect(status).toMatchObject({
    phase: 'Running',
    podIP: before.status?.podIP,
    initContainerStatuses: [{ name: 'init', restartCount: 1, state: { terminated: { exitCode: 0 } } }],
    containerStatuses: [
      {
        name: 'main',
        restartCount: 1,
        state: { running: {} },
        lastState: { terminated: { reason: 'RestartingAllContainers', exitCode: 137 } },
      },
      { name: 'watcher', restartCount: 1, state: { running: {} }, lastState: { terminated: { exitCode: 88 } } },
    ],
  })
  expect(status?.conditions?.find(({ type }) => type === 'AllContainersRestarting')).toMatchObject({ status: 'False' })
})

test('other exit codes do not restart the pod', async () => {
  const other = { ...once, 'sim.quorate.dev/watcher.exit-code': '7' }
  await node.run('web', { restartPolicy: 'Never', containers: [{ name: 'main', image: 'i' }, trigger] }, other)
  await node.turns(10_000)
  expect((await node.get('web')).status?.containerStatuses).toMatchObject([
    { name: 'main', restartCount: 0, state: { running: {} } },
    { name: 'watcher', restartCount: 0, state: { terminated: { exitCode: 7 } } },
  ])
})
