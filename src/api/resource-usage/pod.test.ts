import { expect, it } from 'vitest'
import { formatAmount } from './amount.js'
import { chargedLimits } from './pod.js'

type Quantities = Record<string, string>

function charged(...limitsOfContainers: readonly Quantities[]): Quantities {
  const containers = limitsOfContainers.map((limits, i) => ({ name: `c${i}`, resources: { limits } }))
  return Object.fromEntries(
    [...chargedLimits({ metadata: {}, spec: { containers } })].map(([name, amount]) => [name, formatAmount(amount)]),
  )
}

it('charges no CPU or memory limit if one container is unlimited', () => {
  const limited = { cpu: '1', memory: '1Gi', 'ephemeral-storage': '1Gi' }
  expect(charged(limited, limited)).toEqual({ cpu: '2', memory: '2Gi', 'ephemeral-storage': '2Gi' })
  expect(charged(limited, { cpu: '0' })).toEqual({ 'ephemeral-storage': '1Gi' })
})
