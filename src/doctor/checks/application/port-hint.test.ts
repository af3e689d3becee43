import { expect, test } from 'vitest'
import { portHint } from './containers.js'

test.each([
  ['dial tcp 10.244.0.7:8181: connect: connection refused', true],
  ['HTTP probe failed with statuscode: 503', false],
])('an undeclared port is suspected after %j: %s', (result, isSuspected) => {
  const container = { name: 'main', ports: [{ containerPort: 53 }] }
  const hint = portHint({ pod: { spec: { containers: [container] } }, container }, { httpGet: { port: 8181 } }, result)
  expect(hint !== undefined).toBe(isSuspected)
})
