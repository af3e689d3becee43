import { testValidation } from '../testdata/table.js'

const declared = (...declaredFeatures: string[]) => ({ status: { declaredFeatures } })

testValidation(
  '/nodes',
  [
    ['features that a node declares', declared('GuaranteedQoS', 'Resize/initContainers')],
    ['feature names must be valid', declared('lowerCase'), 'Invalid status.declaredFeatures[0]'],
    ['features must be sorted', declared('B', 'A'), 'Invalid status.declaredFeatures[1]'],
    ['features must be unique', declared('A', 'A'), 'Duplicate status.declaredFeatures[1]'],
    ['amounts cannot be negative', { status: { allocatable: { cpu: '-1' } } }, 'Invalid status.allocatable.cpu'],
    ['an empty resource name is a subscript', { status: { allocatable: { '': '-1' } } }, 'Invalid status.allocatable[]'],
  ],
  {},
  'status',
)

testValidation('/nodes', [['pod CIDRs that are set in an update', { spec: { podCIDRs: ['10.1.0.1/24'] } }, 'Invalid spec.podCIDRs[0]']], {})
