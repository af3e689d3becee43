/** Transcodes each scalar type from JSON to protobuf. */
import { wire } from '../../../base/protowire.js'
import { type Scalar, type StructSchema, typeSchema } from '../../schema/schema.js'
import { fromBase64 } from '../base64.js'
import { openList, openObject } from '../json-bytes.js'
import { type Scan, type JsonOffsets, valueNumbers } from './json-offsets.js'
import type { Plan, Write } from './plan.js'

export interface ValuePlanner {
  readonly wireType: number
  /** The encoding of a null value or an absent non-pointer field. */
  readonly zero: Uint8Array
  readonly scan: Scan
  /** Adds the value recorded in `slot` to the plan, without a tag. */
  plan(plan: Plan, offsets: JsonOffsets, slot: number): void
}

const nothing = [0]

/** A planner for strings, numbers and field sets, which may differ between objects that share a plan. */
const variable = (wireType: number, write: Write, zero = nothing): ValuePlanner => ({
  wireType,
  zero: Uint8Array.from(zero),
  scan: (offsets, at, slot) => offsets.variable(at, slot),
  plan: (plan, _, slot) => plan.value(slot, write),
})

const fixed = (wireType: number, write: Write): ValuePlanner => ({
  wireType,
  zero: Uint8Array.from(nothing),
  scan: (offsets, at, slot) => offsets.value(at, slot),
  plan: (plan, offsets, slot) => write(plan.fixed, offsets, slot),
})

const message =
  (write: Write): Write =>
  (writer, offsets, slot) => {
    const start = writer.begin(1)
    write(writer, offsets, slot)
    writer.end(start, 1)
  }

const zeroDigit = 0x30
/** A number with this many digits always fits in 31 bits. */
const shortDigits = 9

export const text: Write = (writer, offsets, slot) => {
  const { json, numbers } = offsets
  const end = numbers[slot + 1] as number
  if (end > 0 && offsets.isText(slot)) {
    const start = (numbers[slot] as number) + 1
    writer.varint(end - 1 - start)
    writer.part(json, start, end - 1)
  } else writer.string(offsets.stringOf(slot))
}

const integer: Write = (writer, offsets, slot) => {
  const { json, numbers } = offsets
  const from = numbers[slot] as number
  const end = numbers[slot + 1] as number
  let value = 0
  let at = from
  for (; at < end; at++) {
    const digit = (json[at] as number) - zeroDigit
    if (digit < 0 || digit > 9) break
    value = value * 10 + digit
  }
  writer.varint(at === end && end - from <= shortDigits ? value : (offsets.valueOf(slot) as number | bigint))
}

const boolean: Write = (writer, { json, numbers }, slot) => writer.varint(json[numbers[slot] as number] === trueStart ? 1 : 0)
const trueStart = 0x74

const bytes: Write = (writer, offsets, slot) => writer.bytes(fromBase64(offsets.stringOf(slot)))

/** Embeds the raw JSON text. */
const embedded: Write = (writer, { json, numbers }, slot) => {
  const start = numbers[slot] as number
  const end = Math.abs(numbers[slot + 1] as number)
  writer.tag(1, wire.bytes)
  writer.varint(end - start)
  writer.part(json, start, end)
}

/** "2026-12-23T21:38:16Z" with its quotes. */
const plainTimeLength = 22

function secondsOf(offsets: JsonOffsets, slot: number): number {
  const { json, numbers } = offsets
  const from = numbers[slot] as number
  const two = (at: number) => (json[from + at] as number) * 10 + (json[from + at + 1] as number) - zeroDigit * 11
  // Date.UTC maps years before 100 to the 1900s.
  if ((numbers[slot + 1] as number) - from === plainTimeLength && two(1) >= 10)
    return Date.UTC(two(1) * 100 + two(3), two(6) - 1, two(9), two(12), two(15), two(18)) / 1000
  return Math.floor(Date.parse(offsets.stringOf(slot)) / 1000)
}

/** Seconds and nanoseconds since 1970; the zero time is an empty message. */
const time: Write = (writer, offsets, slot) => {
  writer.tag(1, wire.varint)
  writer.varint(secondsOf(offsets, slot))
  writer.tag(2, wire.varint)
  writer.varint(0)
}

const microTime: Write = (writer, offsets, slot) => {
  const micros = (/\.(\d{1,6})/.exec(offsets.textOf(slot))?.[1] ?? '').padEnd(6, '0')
  writer.tag(1, wire.varint)
  writer.varint(secondsOf(offsets, slot))
  writer.tag(2, wire.varint)
  writer.varint(Number(micros) * 1000)
}

const intOrString: Write = (writer, offsets, slot) => {
  const isText = offsets.isText(slot)
  writer.tag(1, wire.varint)
  writer.varint(isText ? 1 : 0)
  writer.tag(2, wire.varint)
  if (isText) writer.varint(0)
  else integer(writer, offsets, slot)
  writer.tag(3, wire.bytes)
  if (isText) text(writer, offsets, slot)
  else writer.varint(0)
}

const quantity: Write = (writer, offsets, slot) => {
  writer.tag(1, wire.bytes)
  text(writer, offsets, slot)
}

const string = variable(wire.bytes, text)

/** A list of strings that is wrapped in its own message. */
const items: ValuePlanner = {
  ...string,
  scan: (offsets, at, slot) => offsets.list(at, slot, string.scan),
  plan(plan, offsets, slot) {
    plan.open()
    planList(plan, offsets, slot, 1, string)
    plan.close()
  },
}

export function planList(plan: Plan, offsets: JsonOffsets, slot: number, field: number, element: ValuePlanner): void {
  for (let at = offsets.numbers[slot] as number; at !== 0; at = offsets.next(at)) {
    plan.fixed.tag(field, element.wireType)
    planElement(plan, offsets, at, element)
  }
}

export function planElement(plan: Plan, offsets: JsonOffsets, slot: number, element: ValuePlanner): void {
  if (offsets.numbers[slot] === 0) plan.fixed.raw(element.zero)
  else element.plan(plan, offsets, slot)
}

const flag = fixed(wire.varint, boolean)
const [isSchema, isList, isFlag] = [1, 2, 3]

/** A union of a schema, in `schemaField`, and another type, in `otherField`. */
function schemaOr(schema: () => ValuePlanner, schemaField: number, otherField: number, other?: ValuePlanner): ValuePlanner {
  return {
    wireType: wire.bytes,
    zero: flag.zero,
    // Record the variant separately, so that an empty list still counts as present.
    scan(offsets, at, slot) {
      const inner = offsets.reserve(valueNumbers)
      const first = offsets.json[at]
      offsets.numbers[slot] = inner
      offsets.numbers[slot + 1] = first === openObject ? isSchema : first === openList ? isList : isFlag
      if (first === openObject) return schema().scan(offsets, at, inner)
      return first === openList ? offsets.list(at, inner, (other ?? schema()).scan) : offsets.value(at, inner)
    },
    plan(plan, offsets, slot) {
      const inner = offsets.numbers[slot] as number
      const kind = offsets.numbers[slot + 1]
      plan.open()
      if (kind === isList) planList(plan, offsets, inner, otherField, other ?? schema())
      if (other === flag) {
        plan.fixed.tag(otherField, wire.varint)
        if (kind === isSchema) plan.fixed.varint(1)
        else flag.plan(plan, offsets, inner)
      }
      if (kind === isSchema) {
        plan.fixed.tag(schemaField, wire.bytes)
        schema().plan(plan, offsets, inner)
      }
      plan.close()
    },
  }
}

/** Returns the number that precedes a field's value on the wire. */
export const tagOf = (field: number, wireType: number): number => field * 8 + wireType

const withLength = (...content: number[]): number[] => [content.length, ...content]
/** The message { string: "0" }. */
const zeroQuantity = withLength(tagOf(1, wire.bytes), ...withLength(zeroDigit))
/** The message { type: 0, intVal: 0, strVal: "" }, where type 0 means an integer. */
const zeroIntOrString = withLength(tagOf(1, wire.varint), 0, tagOf(2, wire.varint), 0, tagOf(3, wire.bytes), ...withLength())

export function scalarPlanners(plannerOf: (schema: StructSchema) => ValuePlanner): Readonly<Record<Scalar, ValuePlanner>> {
  const schema = () => plannerOf(typeSchema('io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps'))
  const number = variable(wire.varint, integer)
  const json = fixed(wire.bytes, message(embedded))
  return {
    string,
    items,
    int32: number,
    int64: number,
    bool: flag,
    bytes: variable(wire.bytes, bytes),
    float64: variable(wire.fixed64, (writer, offsets, slot) => writer.double(Number(offsets.valueOf(slot))), Array<number>(8).fill(0)),
    quantity: variable(wire.bytes, message(quantity), zeroQuantity),
    intOrString: variable(wire.bytes, message(intOrString), zeroIntOrString),
    time: variable(wire.bytes, message(time)),
    microTime: variable(wire.bytes, message(microTime)),
    raw: json,
    json,
    // Field sets have keys such as the pod's IP address, so they differ between objects of one template.
    fields: variable(wire.bytes, message(embedded)),
    any: json,
    schemaOrArray: schemaOr(schema, 1, 2),
    schemaOrBool: schemaOr(schema, 2, 1, flag),
    schemaOrStrings: schemaOr(schema, 1, 2, string),
  }
}
