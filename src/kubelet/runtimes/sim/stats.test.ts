import { afterEach, beforeEach, expect, test } from 'vitest'
import { SimKubelet } from '../../testdata/sim-kubelet.js'
import { SimRuntime } from './sim-runtime.js'

let node: SimKubelet
beforeEach(async () => {
  node = await SimKubelet.start((options) => new SimRuntime(options))
})
afterEach(() => node.stop())

const container = (name: string, limits?: object) => ({ name, image: 'app', resources: { limits, requests: { cpu: '10m' } } })
const busy = { 'sim.quorate.dev/cpu': '870m' }
const stats = async () => node.runtime.stats((await node.get('web')).metadata.uid ?? '')
const cpuMillis = async () => (await stats()).map(({ cpuNanoCores }) => cpuNanoCores / 1e6)

test("each container's CPU usage stays within its own limit", async () => {
  await node.run('web', { containers: [container('a', { cpu: '500m' }), container('b', { cpu: '1' }), container('c')] }, busy)
  expect(await cpuMillis()).toEqual([500, 870, 870])
})

test('the default memory usage stays within a small limit', async () => {
  await node.run('web', { containers: [container('a', { memory: '8Mi' })] })
  expect(await stats()).toMatchObject([{ memoryBytes: 8 * 2 ** 20 }])
})

test("containers share the pod's limit in proportion to their demand", async () => {
  const spec = { resources: { limits: { cpu: '600m' } }, containers: [container('a'), container('b')] }
  await node.run('web', spec, { 'sim.quorate.dev/a.cpu': '800m', 'sim.quorate.dev/b.cpu': '400m' })
  expect(await cpuMillis()).toEqual([400, 200])
})

test('a resize changes the rate of the CPU time, which never decreases', async () => {
  await node.run('web', { containers: [container('a', { cpu: '500m' })] }, busy)
  await node.turns(10_000)
  const [before] = await stats()
  const body = { spec: { containers: [container('a', { cpu: '100m' })] } }
  await node.pods.patch('default', 'web', { type: 'strategic', body }, { subresource: 'resize' })
  await node.turns()
  await node.turns(10_000)
  expect(await stats()).toMatchObject([{ cpuNanoCores: 100e6, cpuCoreNanoSeconds: before.cpuCoreNanoSeconds + 1e9 }])
})
