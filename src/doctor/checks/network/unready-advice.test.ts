import { expect, test } from 'vitest'
import { unreadyAdvice } from './unready-advice.js'

const inState = (state) => ({ containerStatuses: [{ name: 'main', ready: false, restartCount: 0, state }] })

test.each([
  ['has no node: too few CPUs. Make', undefined, { conditions: [{ type: 'PodScheduled', message: 'too few CPUs.' }] }],
  ["ContainerCreating. Search the kubelet's log on node a", 'a', inState({ waiting: { reason: 'ContainerCreating' } })],
  ['Read the log of container main', 'a', inState({ running: {} })],
])('the advice names the stage at which the pod is stuck: %s', (expected, nodeName, status) => {
  expect(unreadyAdvice({ metadata: { namespace: 'shop', name: 'web' }, spec: { nodeName }, status }).remedy).toContain(expected)
})
