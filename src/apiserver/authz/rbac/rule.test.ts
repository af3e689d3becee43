import { expect, it } from 'vitest'
import { attributes } from '../testdata/attributes.js'
import { compileRule, ruleAllows } from './rule.js'

const user = { name: 'jane', groups: [] }
const pods = { verbs: ['get'], apiGroups: [''], resources: ['pods'] }
const paths = (...nonResourceURLs) => ({ verbs: ['get'], nonResourceURLs })

it.each([
  [pods, 'pods ns/a', true],
  [pods, 'secrets ns/a', false],
  [pods, 'pods.metrics.k8s.io ns/a', false],
  [pods, 'pods/exec ns/a', false],
  [pods, '/healthz', false],
  [{ ...pods, verbs: ['list'] }, 'pods ns/a', false],
  [{ ...pods, verbs: ['*'] }, 'pods ns/a', true],
  [{ ...pods, apiGroups: ['*'] }, 'pods.metrics.k8s.io ns/a', true],
  [{ ...pods, apiGroups: undefined }, 'pods ns/a', false],
  [{ ...pods, resources: ['*'] }, 'secrets/status ns/a', true],
  [{ ...pods, resources: ['*'], apiGroups: ['*'] }, '/healthz', false],
  [{ ...pods, resources: ['pods/log'] }, 'pods/log ns/a', true],
  [{ ...pods, resources: ['pods/log'] }, 'pods ns/a', false],
  [{ ...pods, resources: ['pods/*'] }, 'pods/log ns/a', false],
  [{ ...pods, resources: ['*/scale'] }, 'replicationcontrollers/scale ns/a', true],
  [{ ...pods, resources: ['*/scale'] }, 'pods/exec ns/a', false],
  [{ ...pods, resourceNames: [] }, 'pods ns/a', true],
  [{ ...pods, resourceNames: ['a'] }, 'pods ns/a', true],
  [{ ...pods, resourceNames: ['a'] }, 'pods ns/b', false],
  [{ ...pods, resourceNames: ['a'] }, 'pods ns/', false],
  [{ ...pods, resourceNames: ['*'] }, 'pods ns/a', false],
  [paths('/healthz'), '/healthz', true],
  [paths('/healthz'), '/healthz/etcd', false],
  [paths('/healthz'), '/health', false],
  [paths('/logs/*', '/metrics/*'), '/metrics/a/b', true],
  [paths('/metrics/*'), '/metrics', false],
  [paths('*'), '/anything', true],
  [paths('*'), 'pods ns/a', false],
])('%j allows get on %s: %s', (rule, target, isAllowed) => {
  expect(ruleAllows(compileRule(rule), attributes(user, 'get', target))).toBe(isAllowed)
})
