import { expect, it } from 'vitest'
import { isAtRest } from '../../api/at-rest.js'
import { atRest, releasedTo } from './rest.js'

const copied = (kind, spec = {}) => atRest({ apiVersion: 'batch/v1', kind, metadata: { uid: 'a', generation: 3 }, spec })
const objects = [copied('CronJob'), copied('Job', { ttlSecondsAfterFinished: 0 }), copied('Job')]

it.each([
  [['*'], [true, true, false]],
  [['cronjob-controller'], [false, true, false]],
  [['ttl-after-finished-controller'], [true, false, false]],
])('with the controllers %j, these objects rest: %j', (controllers, expected) => {
  expect(releasedTo(controllers, objects).map(isAtRest)).toEqual(expected)
})

it.each([{ generation: 4 }, { uid: 'b' }])('an object with %j no longer rests', (changes) => {
  expect(isAtRest({ metadata: { ...copied('CronJob').metadata, ...changes } })).toBe(false)
})
