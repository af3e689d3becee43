import { describe } from 'vitest'
import { testValidation } from '../testdata/table.js'

const group = { kind: 'Group', group: { name: 'g' } }
const rule = (resource: object) => ({
  spec: {
    matchingPrecedence: 5,
    priorityLevelConfiguration: { name: 'p' },
    rules: [
      { subjects: [group], resourceRules: [{ verbs: ['get'], apiGroups: [''], resources: ['pods'], clusterScope: true, ...resource }] },
    ],
  },
})
const at = 'spec.rules[0].resourceRules[0]'

describe('flowcontrol.apiserver.k8s.io', () => {
  testValidation('flowcontrol.apiserver.k8s.io/flowschemas', [
    ['verbs are validated as one list', rule({ verbs: ['get', 'take', 'give'] }), `NotSupported ${at}.verbs`],
    ['verbs are API verbs, not HTTP methods', rule({ verbs: ['post'] }), `NotSupported ${at}.verbs`],
    ['a wildcard verb must stand alone', rule({ verbs: ['*', 'take'] }), `Invalid ${at}.verbs`],
    ['a wildcard namespace must stand alone', rule({ namespaces: ['*', 'A'] }), `Invalid ${at}.namespaces`],
  ])
  testValidation('flowcontrol.apiserver.k8s.io/prioritylevelconfigurations', [
    ['the type is required', { spec: { type: '' } }, 'Required spec.type'],
    ['an unknown type forbids both settings', { spec: { type: 'a', exempt: {} } }, 'NotSupported spec.type', 'Forbidden spec.exempt'],
    [
      'the type of limitResponse is required',
      { spec: { type: 'Limited', limited: { limitResponse: {} } } },
      'Required spec.limited.limitResponse.type',
    ],
  ])
})
