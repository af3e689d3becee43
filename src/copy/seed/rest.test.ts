import { expect, it } from 'vitest'
import { isAtRest, isCopied } from '../../api/at-rest.js'
import { atRest, releasedTo } from './rest.js'

const copied = (kind) => atRest({ kind, metadata: { uid: 'a', generation: 3 } })
const autoscaler = copied('HorizontalPodAutoscaler')

it.each([
  [['*'], [true, false]],
  [['horizontal-pod-autoscaler-controller'], [false, false]],
])('with the controllers %j, these objects rest: %j', (controllers, expected) => {
  const objects = releasedTo(controllers, [autoscaler, copied('CronJob')])
  expect(objects.map(isAtRest)).toEqual(expected)
  expect(objects.map(isCopied)).toEqual(expected)
})

it.each([
  [{ generation: 4 }, true],
  [{ uid: 'b' }, false],
])('an autoscaler with %j no longer rests, and is the copied one: %s', (changes, expected) => {
  const changed = { metadata: { ...autoscaler.metadata, ...changes } }
  expect([isAtRest(changed), isCopied(changed)]).toEqual([false, expected])
})
