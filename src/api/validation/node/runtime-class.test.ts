import { testValidation } from '../testdata/table.js'

testValidation(
  'node.k8s.io/runtimeclasses',
  [
    ['the handler is immutable', { handler: 'b' }, 'Invalid handler'],
    ['a changed overhead must be valid', { handler: 'a', overhead: { podFixed: { cpu: '-1' } } }, 'Invalid overhead.limits[cpu]'],
  ],
  { handler: 'a' },
)
