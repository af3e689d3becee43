/** Exact quantity arithmetic in billionths, the API's finest unit. Results are formatted like apimachinery's resource.Quantity. */
export interface Amount {
  readonly nanos: bigint
  readonly format: 'decimal' | 'binary' | 'exponent'
}

export const zero: Amount = { nanos: 0n, format: 'decimal' }

const pattern = /^([+-]?)(\d*)(?:\.(\d*))?([numkMGTPE]|[KMGTPE]i|[eE][+-]?\d{1,4})?$/
const binary = ['Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'] as const
const decimal: Readonly<Record<string, number>> = { n: -9, u: -6, m: -3, '': 0, k: 3, M: 6, G: 9, T: 12, P: 15, E: 18 }

const known = new Map<string, Amount>()
/** Most objects use the same few quantities, so they are cached. Long strings are not, because they can be megabytes. */
const knownMax = 1024
const charactersMax = 32

/** Millions of digits take seconds to convert. The value has the lower limit, so that every canonical form can be parsed again. */
const textLengthMax = 4096
const nanosLimit = 10n ** 2009n
/** Kubernetes caps a quantity with a binary suffix at the largest 64-bit integer. */
const binaryNanosMax = (2n ** 63n - 1n) * 10n ** 9n
/** Kubernetes rounds up any significant digits beyond these. */
const digitsMax = { decimal: 29, binary: 70 }

/** Returns undefined for an invalid quantity. Rounds up to billionths, as upstream does. */
export function parseAmount(text = ''): Amount | undefined {
  if (text.length > charactersMax) return readAmount(text)
  const found = known.get(text)
  if (found) return found
  const amount = readAmount(text)
  if (known.size >= knownMax) known.clear()
  if (amount) known.set(text, amount)
  return amount
}

function readAmount(text: string): Amount | undefined {
  const match = text.length > textLengthMax ? null : pattern.exec(text)
  if (!match) return undefined
  const [, sign, whole = '', fraction = '', suffix = ''] = match
  if (whole === '' && fraction === '') return undefined
  const power = binary.indexOf(suffix as (typeof binary)[number])
  const digits = roundToDigits(BigInt(`${whole}${fraction}`), power >= 0 ? digitsMax.binary : digitsMax.decimal)
  const isExponent = /^[eE][+-]?\d/.test(suffix)
  const scale = 9 - fraction.length + (power >= 0 ? 0 : powerOfTen(suffix))
  const unit = power >= 0 ? 1n << BigInt(10 * (power + 1)) : 1n
  const positive = scale >= 0 ? digits * unit * 10n ** BigInt(scale) : divideUp(digits * unit, 10n ** BigInt(-scale))
  if (positive >= nanosLimit) return undefined
  const capped = power >= 0 && positive > binaryNanosMax ? binaryNanosMax : positive
  return { nanos: sign === '-' ? -capped : capped, format: power >= 0 ? 'binary' : isExponent ? 'exponent' : 'decimal' }
}

/** Returns the exponent of a valid decimal suffix, such as 3 for "k" or "e3", and 0 for "". */
export function powerOfTen(suffix: string): number {
  return decimal[suffix] ?? Number(suffix.slice(1))
}

/** Returns zero for an invalid quantity, which validation has already rejected. */
export function amountOf(text: string | undefined): Amount {
  return (text && parseAmount(text)) || zero
}

export function addAmounts(a: Amount, b: Amount): Amount {
  return { nanos: a.nanos + b.nanos, format: a.nanos === 0n ? b.format : a.format }
}

export function subtractAmounts(a: Amount, b: Amount): Amount {
  return { nanos: a.nanos - b.nanos, format: a.nanos === 0n ? b.format : a.format }
}

/** Negative when a < b, 0 when equal. */
export function compareAmounts(a: Amount, b: Amount): number {
  return a.nanos < b.nanos ? -1 : a.nanos > b.nanos ? 1 : 0
}

/** Returns whether two quantities have the same value, or are both absent. */
export function sameQuantity(a: string | undefined, b: string | undefined): boolean {
  return a === undefined || b === undefined ? a === b : amountOf(a).nanos === amountOf(b).nanos
}

export function countAmount(count: number): Amount {
  return { nanos: BigInt(count) * unitNanos, format: 'decimal' }
}

/** Rounds up to a whole number. */
export function wholeAmount({ nanos, format }: Amount): Amount {
  return { nanos: divideUp(nanos, unitNanos) * unitNanos, format }
}

/** Returns the canonical form, which has no fraction and the largest exact suffix. */
export function formatAmount({ nanos, format }: Amount): string {
  if (nanos === 0n) return '0'
  const sign = nanos < 0n ? '-' : ''
  const positive = nanos < 0n ? -nanos : nanos
  if (format === 'binary' && positive % unitNanos === 0n && positive >= 1024n * unitNanos) return sign + formatBinary(positive / unitNanos)
  let value = positive
  let exponent = -9
  while (value % 1000n === 0n) {
    value /= 1000n
    exponent += 3
  }
  // The largest decimal suffix is E, for 10^18.
  const suffix = exponent > 18 || (format === 'exponent' && exponent !== 0) ? `e${exponent}` : suffixOf(exponent)
  return `${sign}${value}${suffix}`
}
const unitNanos = 10n ** 9n

function formatBinary(value: bigint): string {
  let rest = value
  let power = 0
  while (power < binary.length && rest % 1024n === 0n) {
    rest /= 1024n
    power++
  }
  return `${rest}${power === 0 ? '' : binary[power - 1]}`
}

function suffixOf(exponent: number): string {
  return Object.keys(decimal).find((suffix) => decimal[suffix] === exponent) ?? ''
}

function roundToDigits(value: bigint, count: number): bigint {
  const excess = String(value).length - count
  if (excess <= 0) return value
  const unit = 10n ** BigInt(excess)
  return divideUp(value, unit) * unit
}

function divideUp(value: bigint, by: bigint): bigint {
  return (value + by - 1n) / by
}
