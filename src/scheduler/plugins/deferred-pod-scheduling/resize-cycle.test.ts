/** Tests one cycle of resizer.ts, with a queue and a client that only record their calls. */
import { expect, it, vi } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { PodInfo } from '../../cache/pod-info.js'
import { TestCluster } from '../../testdata/cluster.js'
import { node, pod } from '../../testdata/scheduler.js'
import { scheduleResize } from './resizer.js'

const rejectedBy = new Set(['DeferredPodScheduling'])

/** Runs the cycle for a pod that asks for `cpu` on a node with four CPUs. `whileWriting` runs during the write of its status. */
async function resize(cpu, { others = [], nodeName = 'a', preempts = true, whileWriting = () => undefined } = {}) {
  const resized = {
    ...pod('growing', { nodeName, priority: 10, requests: { cpu } }, { generation: 2, uid: 'id' }),
    status: { conditions: [{ type: 'PodResizePending', status: 'True', reason: 'Deferred' }] },
  }
  const cluster = new TestCluster([node('a')])
  for (const each of [resized, ...others]) cluster.runs('a', each)
  const queued = { info: new PodInfo(resized), place: 'in flight' }
  const patch = vi.fn(async () => whileWriting(queued))
  const queue = { unschedulable: vi.fn(), failed: vi.fn(), setPreempting: vi.fn() }
  const metrics = { resizeAlgorithmSeconds: { observe: vi.fn() }, resizePreemptionAttempts: { inc: vi.fn() } }
  const event = vi.fn()
  const deps = { clock: new VirtualClock(), client: { resource: () => ({ patch }) }, events: { event }, queue, metrics }
  const { cycle, snapshot, profile } = cluster
  const options = { ...profile.options, preemption: preempts ? profile.options.preemption : undefined }
  scheduleResize(queued, { options }, { cycle, snapshot, pod: queued.info, budgets: [] }, deps)
  await vi.waitFor(() => expect(queue.unschedulable.mock.calls.length + queue.failed.mock.calls.length).toBe(1))
  return { queued, queue, patch, event, attempts: metrics.resizePreemptionAttempts.inc }
}

it('reports a resize that fits only to the same pod', async () => {
  const { queued, queue, patch } = await resize('4')
  expect(patch.mock.calls[0][2].body.metadata).toEqual({ uid: 'id' })
  expect(queue.unschedulable).toHaveBeenCalledWith(queued, rejectedBy)
})

it('tries again if the pod was resized during the write', async () => {
  const whileWriting = (queued) => (queued.info = new PodInfo(pod('growing', {}, { generation: 3 })))
  expect((await resize('4', { whileWriting })).queue.failed).toHaveBeenCalled()
})

it.each([
  ['in flight', 1],
  ['deleted', 0],
])('tries again after a failed write. A pod that is %s gets %i events', async (place, count) => {
  const whileWriting = (queued) => {
    queued.place = place
    throw new Error('no leader')
  }
  const { queue, event } = await resize('4', { whileWriting })
  expect(queue.failed).toHaveBeenCalled()
  const expected = [
    expect.objectContaining({ apiVersion: 'v1', kind: 'Pod' }),
    'Warning',
    'FailedScheduling',
    'no leader',
    { action: 'Scheduling', component: 'default-scheduler' },
  ]
  expect(event.mock.calls).toEqual(Array(count).fill(expected))
})

it('waits for a node that is unknown', async () => {
  const { queue, patch, event } = await resize('1', { nodeName: 'other' })
  expect(queue.unschedulable).toHaveBeenCalled()
  expect(patch).not.toHaveBeenCalled()
  expect(event).not.toHaveBeenCalled()
})

it('does not evict a victim that is already terminating', async () => {
  const leaving = pod('leaving', { priority: 1, requests: { cpu: '2' } }, { deletionTimestamp: '2026-01-01T00:00:00Z' })
  const { queue, event, attempts } = await resize('4', { others: [leaving] })
  expect(event.mock.calls[0][3]).toContain('preempting 1 victims')
  expect(attempts).toHaveBeenCalledOnce()
  expect(queue.setPreempting).not.toHaveBeenCalled()
})

it('evicts nothing if the profile has no preemption', async () => {
  const { queue, event, attempts } = await resize('4', { others: [pod('low', { priority: 1, requests: { cpu: '2' } })], preempts: false })
  expect(event.mock.calls[0][3]).toBe('0/1 nodes are available: 1 Insufficient cpu.')
  expect(attempts).not.toHaveBeenCalled()
  expect(queue.setPreempting).not.toHaveBeenCalled()
})
