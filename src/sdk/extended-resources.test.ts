import { expect, it, onTestFinished } from 'vitest'
import type { Node } from '../api/types/core-v1.js'
import { resources, startCluster, VirtualClock } from './index.js'

const gpu = 'example.com/gpu'

async function start() {
  const cluster = await startCluster({ clock: new VirtualClock(), nodes: 1 })
  onTestFinished(() => cluster.stop())
  const nodes = cluster.client.resource<Node>(resources.nodes)
  async function allocatableAfter(name: string, capacity: Record<string, string | null>) {
    await nodes.patch('', name, { type: 'merge', body: { status: { capacity } } }, { subresource: 'status' })
    await cluster.advance('10s')
    return (await nodes.get('', name)).status?.allocatable
  }
  return { nodes, allocatableAfter }
}

it("follows a resource that is added to a node's capacity, changed and removed", async () => {
  const { allocatableAfter } = await start()
  const own = await allocatableAfter('node-1', {})
  expect(await allocatableAfter('node-1', { [gpu]: '4' })).toEqual({ ...own, [gpu]: '4' })
  expect(await allocatableAfter('node-1', { [gpu]: '2' })).toEqual({ ...own, [gpu]: '2' })
  expect(await allocatableAfter('node-1', { [gpu]: null })).toEqual(own)
})

it('adds the resource to a user-created Node, and keeps the amounts that the user has set', async () => {
  const { nodes, allocatableAfter } = await start()
  const allocatable = { cpu: '3', 'example.com/seat': '1' }
  await nodes.create({
    metadata: { name: 'own', annotations: { 'kwok.x-k8s.io/node': 'fake' } },
    status: { capacity: { cpu: '4', 'example.com/seat': '2' }, allocatable },
  })
  expect(await allocatableAfter('own', {})).toEqual(allocatable)
  expect(await allocatableAfter('own', { [gpu]: '4' })).toEqual({ ...allocatable, [gpu]: '4' })
})
