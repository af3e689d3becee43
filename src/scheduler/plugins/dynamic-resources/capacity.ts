/** Computes the capacity that ResourceClaims consume on a shared device (KEP-5075). */
import { addAmounts, type Amount, amountOf, compareAmounts, formatAmount } from '../../../api/resource-usage/amount.js'
import type { CapacityRequestPolicy, DeviceCapacity } from '../../../api/types/resource-v1.js'
import type { PooledDevice } from './pools.js'
import { lookUpQualified } from './qualified-names.js'

/** Quantities by capacity name. */
export type Capacities = Readonly<Record<string, string>>

/** Returns whether the device has at least the requested amounts in total. Throws if two requests name the same capacity. */
export function hasCapacities({ device: { capacity = {} }, slice }: PooledDevice, requests: Capacities = {}): boolean {
  const { driver } = slice.spec
  return Object.entries(requests).every(([name, amount]) => {
    const total = lookUpQualified(capacity, name, driver)
    if (!total) return false
    const qualified = `${driver}/${name}`
    if (Object.hasOwn(requests, qualified)) throw new Error(`capacity "${name}" requested both as "${name}" and as "${qualified}"`)
    // A claim that was stored before validation rejected this must not add capacity to the device.
    if (amountOf(amount).nanos < 0n) throw new Error(`capacity "${name}": capacity value is negative`)
    return compareAmounts(amountOf(amount), amountOf(total.value)) <= 0
  })
}

/**
 * Returns how much of each capacity a request consumes. Returns undefined if the device lacks a capacity, has too little left after `used`,
 * or does not allow the amount.
 */
export function capacityFor(candidate: PooledDevice, requests: Capacities = {}, used: readonly Capacities[] = []): Capacities | undefined {
  if (!hasCapacities(candidate, requests)) return undefined
  const { capacity = {} } = candidate.device
  const { driver } = candidate.slice.spec
  const taken: Record<string, string> = {}
  for (const [name, of] of Object.entries(capacity)) {
    const portion = portionFor(lookUpQualified(requests, name, driver), of)
    if (!isAllowed(portion, of.requestPolicy)) return undefined
    const total = used.reduce((sum, each) => addAmounts(sum, amountOf(lookUpQualified(each, name, driver))), portion)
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
