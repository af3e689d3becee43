import { beforeEach, expect, it } from 'vitest'
import { ScriptedNode } from './testdata/scripted-node.js'

let node: ScriptedNode

beforeEach(() => {
  node = new ScriptedNode()
})

it.each([
  { how: undefined, isAssigned: false, holder: '' },
  { how: { crash: true }, isAssigned: true, holder: 'this' },
])('after a stop with $how, the address is assigned: $isAssigned', async ({ how, isAssigned, holder }) => {
  const running = node.start()
  await node.advanceTo(1_000)
  await running.stop(how)
  await node.advanceTo(10_000)
  expect([node.isAssigned, node.stored.holder, node.timesOf('hold 8'), node.errors]).toEqual([isAssigned, holder, [0], []])
})

it('a stop during a decision is not followed by a renewal', async () => {
  const running = node.start()
  await node.advanceTo(1_500)
  node.stallMs = 1_000
  await node.advanceTo(2_500)
  const stopped = running.stop()
  await node.advanceTo(10_000)
  await stopped
  expect([node.isAssigned, node.timesOf('hold 8')]).toEqual([false, [0]])
})

it('a stop releases the Lease even if the address cannot be removed', async () => {
  const running = node.start()
  await node.advanceTo(1_000)
  node.failing = 'drop'
  await running.stop()
  expect([node.stored.holder, node.errors.length]).toEqual(['', 1])
})

it('a node that cannot assign the address waits for the duration of the Lease before it tries again, and can be stopped', async () => {
  node.failing = 'hold 8'
  const running = node.start()
  await node.advanceTo(7_000)
  await running.stop()
  expect(node.timesOf('hold 8')).toEqual([0, 3_000, 6_000])
  expect(node.errors).toHaveLength(3)
})

it('a node looks for its interface again after a failure, and only then', async () => {
  node.failing = 'hold 8'
  const running = node.start()
  await node.advanceTo(4_000)
  node.failing = undefined
  await node.advanceTo(20_000)
  expect([node.timesOf('find link'), node.isAssigned]).toEqual([[3_000, 6_000], true])
  await running.stop()
})
