import { expect, test } from 'vitest'
import { shareOf } from './node-usage.js'
import { podsToPreempt } from './preemption.js'

const occupant = (uid: string, requests: Record<string, string>, isGuaranteed = false) => {
  const resources = isGuaranteed ? { requests, limits: requests } : { requests }
  const pod = { metadata: { name: uid, uid }, spec: { containers: [{ name: 'c', image: 'i', resources }] } }
  return { uid, pod, share: shareOf(pod) }
}
const crowd = [
  occupant('idle', {}),
  occupant('small', { cpu: '200m', memory: '1Mi' }),
  occupant('middle', { cpu: '500m', memory: '1Mi' }),
  occupant('large', { cpu: '900m', memory: '1Mi' }),
  occupant('promised', { cpu: '1', memory: '1Mi' }, true),
]
const leaving = (shortage: Record<string, number>) => podsToPreempt(crowd, new Map(Object.entries(shortage)))?.map(({ uid }) => uid)

test.each([
  ['the smallest that is enough goes', { cpu: 400 }, ['middle']],
  ['who was promised its resources stays while others give enough', { cpu: 1_600 }, ['large', 'middle', 'small']],
  ['and goes when they do not; then fewer of the others have to', { cpu: 1_700 }, ['large', 'promised']],
  ['any pod leaves a place', { pods: 1 }, ['idle']],
  ['nobody goes when it would not help', { cpu: 10_000 }, undefined],
])('%s', (_, shortage, expected) => {
  expect(leaving(shortage as Record<string, number>)).toEqual(expected)
})
