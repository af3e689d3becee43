import { afterEach, expect, it, vi } from 'vitest'
import { findCondition } from '../../../api/conditions.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import type { PriorityClass } from '../../../api/types/scheduling-v1.js'
import { resources } from '../../../client/resources.js'
import { createNode, createPod, node, pod, testScheduler, type TestScheduler } from '../../testdata/scheduler.js'

let running: TestScheduler | undefined
afterEach(() => running?.stop())

const eventually = (check: () => unknown) => vi.waitFor(check, { timeout: 10_000 })

it("preempts for a deferred resize once the node's policy allows it, and reports that it fits", async () => {
  running = await testScheduler({}, async (client) => {
    await client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'default' } })
    await client.resource<PriorityClass>(resources.priorityClasses).create({ metadata: { name: 'high' }, value: 10 })
    await createNode(client, node('a', { spec: { podPreemptionPolicy: { disableResizePreemption: ['example.com/scaler'] } } }))
    await createPod(client, pod('low', { nodeName: 'a', requests: { cpu: '2' } }))
    await createPod(client, pod('growing', { nodeName: 'a', priorityClassName: 'high', requests: { cpu: '3' } }))
  })
  const { client, events } = running
  const pods = client.resource<Pod>(resources.pods)
  const body = { status: { conditions: [{ type: 'PodResizePending', status: 'True', reason: 'Deferred' }] } }
  const defer = () => pods.patch('default', 'growing', { type: 'merge', body }, { subresource: 'status' })
  const evaluation = async () => findCondition(await pods.get('default', 'growing'), 'SchedulerEvaluationCompleted')
  const completed = { status: 'True', reason: 'DeferredPodResize', observedGeneration: 1 }

  await defer()
  await eventually(() =>
    expect(events).toEqual([expect.stringMatching(/^FailedScheduling growing: .*node had resize preemption disabled/)]),
  )

  await client.resource<Node>(resources.nodes).patch('', 'a', { type: 'merge', body: { spec: { podPreemptionPolicy: null } } })
  await eventually(async () => expect((await pods.get('default', 'low')).metadata.deletionTimestamp).toBeDefined())
  expect(await evaluation()).toBeUndefined()

  await pods.delete('default', 'low', { gracePeriodSeconds: 0 })
  await eventually(async () => expect(await evaluation()).toMatchObject(completed))

  // Like the kubelet, request another evaluation by removing the condition.
  await defer()
  await eventually(async () => expect(await evaluation()).toMatchObject(completed))
  const { status } = await pods.get('default', 'growing')
  expect(status?.nominatedNodeName).toBeUndefined()
  expect(status?.conditions?.map(({ type }) => type).sort()).toEqual(['PodResizePending', 'SchedulerEvaluationCompleted'])
})
