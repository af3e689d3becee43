import { expect, test } from 'vitest'
import { extenderReason } from './scheduler-message.js'

const tail = 'no new claims to deallocate, preemption: 0/3 nodes are available: 3 No preemption victims found for incoming pod.'

test.each([
  [
    `0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 no seat. ${tail}`,
    'a scheduler extender or plugin rejects the nodes: no seat',
  ],
  ['Post "http://127.0.0.1:8888/filter": context deadline exceeded', 'a call to a scheduler extender fails'],
  [`0/3 nodes are available: 1 Too many pods, 2 node(s) had untolerated taint(s). ${tail}`, undefined],
  [`0/3 nodes are available: 1 no seat, 2 Insufficient cpu. ${tail}`, undefined],
  [`0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims. ${tail}`, undefined],
])('the part of an extender in %s', (message, why) => {
  const conclusion = extenderReason(message)

  expect(conclusion && [conclusion.why, conclusion.message].filter(Boolean).join(': ')).toBe(why)
})
