import { expect, test } from 'vitest'
import { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import { SimKubelet } from '../testdata/sim-kubelet.js'

/** Devices can be reallocated as soon as the API shows that their pod has terminated (KEP-4381). */
test('a termination is reported only after the claims are unprepared, which is retried while the driver is down', async () => {
  const held = new Set<string>()
  let isAway = true
  const claims = {
    holds: (uid: string) => held.has(uid),
    async unprepare(uid: string) {
      if (isAway) throw new Error('DRA driver gpu.example.com is not registered')
      held.delete(uid)
    },
  }
  const node = await SimKubelet.start((options) => new SimRuntime(options), { claims })
  try {
    const spec = { restartPolicy: 'Never' as const, containers: [{ name: 'c', image: 'i' }] }
    for (const name of ['ends', 'deleted']) await node.run(name, spec, name === 'ends' ? { 'sim.quorate.dev/exit-after': '20s' } : {})
    for (const name of ['ends', 'deleted']) held.add((await node.get(name)).metadata.uid ?? '')
    await node.pods.delete('default', 'deleted')
    await node.turns(20_000)
    expect([(await node.get('ends')).status?.phase, (await node.get('deleted')).status?.phase]).toEqual(['Running', 'Running'])
    isAway = false
    await node.turns(10_000)
    await node.turns(1_000)
    expect((await node.get('ends')).status?.phase).toBe('Succeeded')
    await expect(node.get('deleted')).rejects.toThrow('not found')
  } finally {
    await node.stop()
  }
})
