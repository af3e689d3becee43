import { expect, it } from 'vitest'
import { forbiddenRequest } from './forbidden.js'
import { attributes } from './testdata/attributes.js'

const jane = { name: 'jane', groups: [] }

it.each([
  ['pods default/p', '', 'pods "p" is forbidden: User "jane" cannot get resource "pods" in API group "" in the namespace "default"'],
  [
    'deployments/scale.apps',
    'why',
    'deployments.apps is forbidden: User "jane" cannot get resource "deployments/scale" in API group "apps" at the cluster scope: why',
  ],
  ['/x', '', 'forbidden: User "jane" cannot get path "/x"'],
])('a denial of %s names the user, verb, resource and namespace', (target, reason, message) => {
  expect(forbiddenRequest(attributes(jane, 'get', target), reason).message).toBe(message)
})
