import { expect, it } from 'vitest'
import type { Node } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Transport } from '../../client/client.js'
import { restClient } from '../../client/rest-client.js'
import { answer } from '../../client/testdata/faulty-transport.js'
import { describeNode } from '../fleet/fleet-node.js'
import { WriteQueue } from '../write-queue.js'
import { NodeStatusManager } from './node-status-manager.js'
import { NodeRecord } from './node-record.js'

const identity = { kubeletVersion: 'v1', runtimeVersion: 'sim://1', architecture: 'amd64' }

/** Returns the times between the Lease updates of the first node. */
async function renewalGapsMs(nodes: number, leaseSeconds?: number): Promise<number[]> {
  const clock = new VirtualClock()
  const sentMs: number[] = []
  const transport: Transport = {
    async request({ method, path }) {
      if (method === 'PUT' && path.endsWith('/node-0')) sentMs.push(clock.now())
      return answer(200, { metadata: { resourceVersion: '1' } })
    },
    stream: () => Promise.reject(new Error('unexpected watch')),
    close: () => Promise.resolve(),
  }
  const deps = { clock, logger: silentLogger, random: seededRandom(1) }
  const keeper = new NodeStatusManager({
    ...deps,
    client: restClient(transport),
    writes: new WriteQueue(deps),
    leaseWrites: new WriteQueue(deps),
    leaseSeconds,
  })
  const options = {
    registers: false,
    recordsEvents: false,
    checksReferences: false,
    rebooted: false,
    networkDueMs: 0,
    now: () => clock.now(),
  }
  for (let index = 0; index < nodes; index++) {
    const name = `node-${index}`
    const node: Node | undefined = index === 0 ? { metadata: { name } } : undefined
    keeper.add(new NodeRecord(describeNode({ name }, identity), options), node)
  }
  await clock.advance(75_000)
  keeper.stop()
  return sentMs.slice(1, 3).map((atMs, index) => atMs - (sentMs[index] as number))
}

it.each([
  { nodes: 2_500, gapMs: 10_000 },
  { nodes: 3_750, gapMs: 15_000 },
  { nodes: 6_000, gapMs: 20_000 },
])('renews a Lease every $gapMs ms with $nodes nodes', async ({ nodes, gapMs }) => {
  expect(await renewalGapsMs(nodes)).toEqual([gapMs, gapMs])
})

it('renews a Lease of another duration after a quarter of it', async () => {
  expect(await renewalGapsMs(1, 8)).toEqual([2_000, 2_000])
})
