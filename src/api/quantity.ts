/**
 * Converts quantities to their canonical form (apimachinery's resource.Quantity) and to plain numbers for scheduling and metrics. For exact
 * arithmetic, see resource-usage/amount.ts.
 */
import { formatAmount, parseAmount, powerOfTen } from './resource-usage/amount.js'

/** A fast path for the most common canonical quantities, which have up to three digits and an optional suffix. */
const plain = /^(?:[1-9]\d{0,2}(?:[mkMGTPE]|[KMGTP]i)?|0)$/

/** Returns the canonical form, such as "500m" for "0.5" or "1Gi" for "1024Mi". Throws if the quantity is invalid. */
export function canonicalQuantity(text: string): string {
  if (plain.test(text)) return text
  const trimmed = text.trim()
  const amount = parseAmount(trimmed)
  if (!amount) throw new Error(`quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'`)
  return staysAsWritten(trimmed) ? trimmed : formatAmount(amount)
}

const parts = /^[+-]?0*(\d*)(?:\.(\d*))?(.*)$/
const binaries = ['Ki', 'Mi', 'Gi', 'Ti']

/** Upstream's fast parser keeps the original string if it finds nothing to shorten, so "1.125", "1E3" and "+5" stay unchanged. */
function staysAsWritten(text: string): boolean {
  const [, whole, fraction = '', suffix = ''] = parts.exec(text) ?? []
  const digits = whole || '0'
  const binary = binaries.indexOf(suffix) + 1
  // The larger the suffix, the fewer digits are guaranteed to fit.
  if (binary > 0) return fraction === '' && digits.length <= 14 - 3 * binary && Number(digits) % 8 !== 0
  const scale = powerOfTen(suffix) - fraction.length
  const all = digits + fraction
  return all.length <= 18 && scale >= -9 && scale % 3 === 0 && !all.startsWith('0') && !all.endsWith('000')
}

export function isQuantity(text: string): boolean {
  return plain.test(text) || parseAmount(text) !== undefined
}

/** Returns the value rounded up to an integer (Quantity.Value), or 0 if it is absent or invalid. */
export function quantityValue(text: string | undefined): number {
  return rounded(text, 1_000_000_000n)
}

/** Returns the value in thousandths, rounded up (Quantity.MilliValue), or 0 if it is absent or invalid. */
export function quantityMilliValue(text: string | undefined): number {
  return rounded(text, 1_000_000n)
}

function rounded(text: string | undefined, unitNanos: bigint): number {
  const amount = parseAmount(text)
  if (!amount) return 0
  const { nanos } = amount
  return Number(nanos >= 0n ? (nanos + unitNanos - 1n) / unitNanos : nanos / unitNanos)
}
