/**
 * Quantities as text and as numbers. Exact sums are in resource-usage/amount.ts; here is what hot paths need: the canonical
 * spelling (apimachinery resource.Quantity) and plain numbers for scheduling and metrics.
 */
import { formatAmount, parseAmount, powerOfTen } from './resource-usage/amount.js'

/** Already canonical, and by far the most usual spellings: at most three digits that need no shortening, with a suffix or none. */
const plain = /^(?:[1-9]\d{0,2}(?:[mkMGTPE]|[KMGTP]i)?|0)$/

/** How the API writes a quantity: "0.5" → "500m", "1024Mi" → "1Gi". Throws when the text is not a quantity. */
export function canonicalQuantity(text: string): string {
  if (plain.test(text)) return text
  const trimmed = text.trim()
  const amount = parseAmount(trimmed)
  if (!amount) throw new Error(`quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'`)
  return staysAsWritten(trimmed) ? trimmed : formatAmount(amount)
}

const parts = /^[+-]?0*(\d*)(?:\.(\d*))?(.*)$/
const binaries = ['Ki', 'Mi', 'Gi', 'Ti']

/**
 * Where upstream reads a number in one go and sees nothing to shorten, it remembers the text and writes it again: "1.125", "1E3" and
 * "+5" stay what they are.
 */
function staysAsWritten(text: string): boolean {
  const [, whole, fraction = '', suffix = ''] = parts.exec(text) ?? []
  const digits = whole || '0'
  const binary = binaries.indexOf(suffix) + 1
  // The more the suffix stands for, the fewer digits are sure to fit.
  if (binary > 0) return fraction === '' && digits.length <= 14 - 3 * binary && Number(digits) % 8 !== 0
  const scale = powerOfTen(suffix) - fraction.length
  const all = digits + fraction
  return all.length <= 18 && scale >= -9 && scale % 3 === 0 && !all.startsWith('0') && !all.endsWith('000')
}

export function isQuantity(text: string): boolean {
  return plain.test(text) || parseAmount(text) !== undefined
}

/** The value as a number, rounded up to a whole one (Quantity.Value); 0 when absent or unreadable. */
export function quantityValue(text: string | undefined): number {
  return rounded(text, 1_000_000_000n)
}

/** The value in thousandths, rounded up (Quantity.MilliValue); 0 when absent or unreadable. */
export function quantityMilliValue(text: string | undefined): number {
  return rounded(text, 1_000_000n)
}

function rounded(text: string | undefined, unitNanos: bigint): number {
  const amount = parseAmount(text)
  if (!amount) return 0
  const { nanos } = amount
  return Number(nanos >= 0n ? (nanos + unitNanos - 1n) / unitNanos : nanos / unitNanos)
}
