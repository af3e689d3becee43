import {
  addAmounts,
  type Amount,
  compareAmounts,
  countAmount,
  parseAmount,
  powerOfTen,
  subtractAmounts,
} from '../../resource-usage/amount.js'
import { fixedCost, traversalCost } from '../cost.js'
import { fn, global, type Library, member } from '../functions.js'
import { boolType, doubleType, intType, opaqueType, stringType } from '../types.js'
import { CelDouble, CelError, type CelInt, type CelValue, intOrError } from '../values.js'
import { Compared } from './opaque.js'

export const quantityType = opaqueType('kubernetes.Quantity')
const unit = 1_000_000_000n
const fits = (nanos: bigint) => nanos % unit === 0n && nanos / unit <= 2n ** 63n - 1n && nanos / unit >= -(2n ** 63n)

class Quantity extends Compared<bigint> {
  readonly type = quantityType
  /** `scale` is upstream's internal power of ten. It affects only asApproximateFloat(). */
  constructor(
    readonly amount: Amount,
    readonly scale: number,
  ) {
    super()
  }
  get identity(): bigint {
    return this.amount.nanos
  }
}

const finest = -9
const digitsMax = 18

function scaleOf(text: string): number {
  const [, whole = '', fraction = '', suffix = ''] = /^[+-]?0*(\d*)\.?(\d*)(.*)$/.exec(text) ?? []
  if (suffix.endsWith('i')) return fraction === '' ? 0 : finest
  if (whole.length + fraction.length > digitsMax) return finest
  return Math.max(finest, powerOfTen(suffix) - fraction.length)
}

/** Rounds as upstream does. For example, 0.7 is computed as 7 × 0.1, which is slightly more. */
function floatOf({ identity, scale }: Quantity): number {
  const units = Number(identity / 10n ** BigInt(scale - finest))
  return scale === 0 ? units : units * Number(`1e${scale}`)
}

function sumOf(a: Quantity, b: Quantity, amount: Amount): Quantity {
  const scale = a.identity === 0n ? b.scale : b.identity === 0n ? a.scale : Math.min(a.scale, b.scale)
  return new Quantity(amount, scale)
}

export function quantityOf(text: string): CelValue {
  const amount = parseAmount(text)
  return amount
    ? new Quantity(amount, scaleOf(text))
    : new CelError("quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'")
}

/** Converts an int to a quantity with scale 0. */
const whole = (count: CelInt): Quantity =>
  new Quantity(typeof count === 'number' ? countAmount(count) : { nanos: count * unit, format: 'decimal' }, 0)
const add = (a: Quantity, b: Quantity) => sumOf(a, b, addAmounts(a.amount, b.amount))
const subtract = (a: Quantity, b: Quantity) => sumOf(a, b, subtractAmounts(a.amount, b.amount))
const noInteger = new CelError('cannot convert value to integer')
const nominal = fixedCost(1)
const two = [quantityType, quantityType]

export const quantityLibrary: Library = {
  types: { 'kubernetes.Quantity': quantityType },
  functions: [
    fn('quantity', global('string_to_quantity', [stringType], quantityType, quantityOf, traversalCost(0))),
    fn(
      'isQuantity',
      global('is_quantity_string', [stringType], boolType, (text: string) => parseAmount(text) !== undefined, traversalCost(0)),
    ),
    fn(
      'sign',
      global('quantity_sign', [quantityType], intType, ({ identity }: Quantity) => (identity > 0n ? 1 : identity < 0n ? -1 : 0), nominal),
    ),
    fn(
      'isGreaterThan',
      member('quantity_is_greater_than', two, boolType, (a: Quantity, b: Quantity) => a.identity > b.identity, nominal),
    ),
    fn(
      'isLessThan',
      member('quantity_is_less_than', two, boolType, (a: Quantity, b: Quantity) => a.identity < b.identity, nominal),
    ),
    fn(
      'compareTo',
      member('quantity_compare_to', two, intType, (a: Quantity, b: Quantity) => compareAmounts(a.amount, b.amount), nominal),
    ),
    fn(
      'asApproximateFloat',
      member('quantity_get_float', [quantityType], doubleType, (quantity: Quantity) => new CelDouble(floatOf(quantity)), nominal),
    ),
    fn(
      'asInteger',
      member(
        'quantity_get_int',
        [quantityType],
        intType,
        ({ identity }: Quantity) => (fits(identity) ? intOrError(identity / unit, noInteger) : noInteger),
        nominal,
      ),
    ),
    fn(
      'isInteger',
      member('quantity_is_integer', [quantityType], boolType, ({ identity }: Quantity) => fits(identity), nominal),
    ),
    fn(
      'add',
      member('quantity_add', two, quantityType, add, nominal),
      member('quantity_add_int', [quantityType, intType], quantityType, (a: Quantity, b: CelInt) => add(a, whole(b)), nominal),
    ),
    fn(
      'sub',
      member('quantity_sub', two, quantityType, subtract, nominal),
      member('quantity_sub_int', [quantityType, intType], quantityType, (a: Quantity, b: CelInt) => subtract(a, whole(b)), nominal),
    ),
  ],
}
