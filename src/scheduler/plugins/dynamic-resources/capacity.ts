/** Computes the capacity that ResourceClaims consume on a shared device (KEP-5075). */
import { addAmounts, type Amount, amountOf, compareAmounts, formatAmount } from '../../../api/resource-usage/amount.js'
import type { CapacityRequestPolicy, Device, DeviceCapacity } from '../../../api/types/resource-v1.js'

/** Quantities by capacity name. */
export type Capacities = Readonly<Record<string, string>>

/**
 * Returns how much of each capacity a request consumes. Returns undefined if the device lacks a capacity, has too little left after `used`,
 * or does not allow the amount.
 */
export function capacityFor(
  { capacity = {} }: Device,
  requests: Capacities = {},
  used: readonly Capacities[] = [],
): Capacities | undefined {
  if (Object.keys(requests).some((name) => !capacity[name])) return undefined
  const taken: Record<string, string> = {}
  for (const [name, of] of Object.entries(capacity)) {
    const portion = portionFor(requests[name], of)
    if (!isAllowed(portion, of.requestPolicy)) return undefined
    const total = used.reduce((sum, each) => addAmounts(sum, amountOf(each[name])), portion)
    if (compareAmounts(total, amountOf(of.value)) > 0) return undefined
    taken[name] = formatAmount(portion)
  }
  return taken
}

/** Rounds a request up to an amount that the policy allows. A missing request gets the policy's default, or else the full capacity. */
function portionFor(requested: string | undefined, { requestPolicy, value }: DeviceCapacity): Amount {
  if (requested === undefined) return amountOf(requestPolicy?.default ?? value)
  const wanted = amountOf(requested)
  const { validRange, validValues = [] } = requestPolicy ?? {}
  if (!validRange) {
    const larger = validValues.map((each) => amountOf(each)).find((each) => compareAmounts(wanted, each) <= 0)
    return larger ?? wanted
  }
  const min = amountOf(validRange.min)
  if (compareAmounts(wanted, min) < 0) return min
  if (validRange.step === undefined) return wanted
  const step = amountOf(validRange.step).nanos
  const above = wanted.nanos - min.nanos
  return { nanos: min.nanos + ((above + step - 1n) / step) * step, format: 'binary' }
}

function isAllowed(portion: Amount, policy: CapacityRequestPolicy | undefined): boolean {
  if (!policy || (policy.default !== undefined && compareAmounts(portion, amountOf(policy.default)) === 0)) return true
  const { validRange, validValues = [] } = policy
  if (!validRange) return validValues.length === 0 || validValues.some((each) => compareAmounts(portion, amountOf(each)) === 0)
  if (validRange.max !== undefined && compareAmounts(portion, amountOf(validRange.max)) > 0) return false
  return validRange.step === undefined || (portion.nanos - amountOf(validRange.min).nanos) % amountOf(validRange.step).nanos === 0n
}
