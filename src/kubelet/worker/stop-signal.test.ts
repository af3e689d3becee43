import { expect, onTestFinished, test } from 'vitest'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'

test('a simulated container reports its stop signal, and SIGKILL gives it the exit code 137', async () => {
  const node = await SimKubelet.start((options) => new SimRuntime(options))
  onTestFinished(() => node.stop())
  const containers = [
    { name: 'a', image: 'i', lifecycle: { stopSignal: 'SIGKILL' as const } },
    { name: 'b', image: 'i' },
  ]
  await node.run('web', { os: { name: 'linux' }, activeDeadlineSeconds: 5, containers })
  await node.turns(10_000)
  const statuses = (await node.get('web')).status?.containerStatuses
  expect(statuses?.map(({ stopSignal, state }) => [stopSignal, state?.terminated?.exitCode])).toEqual([
    ['SIGKILL', 137],
    [undefined, 143],
  ])
})
