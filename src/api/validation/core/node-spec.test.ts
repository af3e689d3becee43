import { testValidation } from '../testdata/table.js'

const disabledBy = (owners: readonly string[]) => ({ spec: { podPreemptionPolicy: { disableResizePreemption: owners } } })
const owners = (count: number) => Array.from({ length: count }, (_, i) => `example.com/owner-${i}`)
const path = 'spec.podPreemptionPolicy.disableResizePreemption'

for (const old of [undefined, {}])
  testValidation(
    '/nodes',
    [
      ['20 owners of the preemption policy', disabledBy(owners(20))],
      ['21 owners', disabledBy(owners(21)), `TooMany ${path}`],
      ['an invalid owner', disabledBy(['a b']), `Invalid ${path}[0]`],
      ['a repeated owner', disabledBy(['a', 'a']), `Duplicate ${path}[1]`],
    ],
    old,
  )

testValidation(
  '/nodes',
  [
    ['the same pod CIDR', { spec: { podCIDRs: ['10.1.0.0/24'] } }],
    ['another pod CIDR', { spec: { podCIDRs: ['10.2.0.0/24'] } }, 'Forbidden spec.podCIDRs'],
    ['a cleared pod CIDR', { spec: {} }, 'Invalid spec.podCIDRs'],
  ],
  { spec: { podCIDRs: ['10.1.0.0/24'] } },
)
