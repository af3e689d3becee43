import { expect, it } from 'vitest'
import { qosClassOf } from './qos.js'

const amounts = { cpu: '1', memory: '1Gi' }
const guaranteed = { requests: amounts, limits: amounts }

it.each([
  ['BestEffort', 'no container has resources', undefined, [{}, {}]],
  ['BestEffort', 'all amounts are zero', undefined, [{ requests: { cpu: '0' } }]],
  ['Guaranteed', 'all requests equal their limits', undefined, [guaranteed, guaranteed]],
  ['Burstable', 'one container has no resources', undefined, [guaranteed, {}]],
  ['Burstable', 'memory has no limit', undefined, [{ requests: amounts, limits: { cpu: '1' } }]],
  ['Guaranteed', 'the pod-level requests equal their limits', guaranteed, [{}]],
  ['Guaranteed', 'only an unsupported resource is set for the whole pod', { limits: { 'example.com/a': '1' } }, [guaranteed]],
])('is %s if %s', (expected, _case, resources, ofContainers) => {
  const containers = ofContainers.map((each, index) => ({ name: `c${index}`, resources: each }))
  expect(qosClassOf({ metadata: {}, spec: { resources, containers } })).toBe(expected)
})
