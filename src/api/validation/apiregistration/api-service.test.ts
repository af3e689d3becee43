import { describe } from 'vitest'
import { testValidation } from '../testdata/table.js'

const spec = { group: 'a.example.com', version: 'v1', groupPriorityMinimum: 100, versionPriority: 10 }
const named = (more: object) => ({ metadata: { name: 'v1.a.example.com' }, spec: { ...spec, ...more } })

describe('apiregistration.k8s.io', () => {
  testValidation('apiregistration.k8s.io/apiservices', [
    ['the name must match the version and group', { spec }, 'Invalid metadata.name'],
    ['its service has a port by default', named({ service: { namespace: 'n', name: 's' } })],
    ['a local APIService cannot have a caBundle', named({ caBundle: 'YQ==' }), 'Invalid spec.caBundle'],
    [
      'priorities are bounded',
      named({ versionPriority: 1001, groupPriorityMinimum: 0 }),
      'Invalid spec.groupPriorityMinimum',
      'Invalid spec.versionPriority',
    ],
  ])
})
