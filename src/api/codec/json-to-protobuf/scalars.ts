/** Transcodes each scalar type from JSON to protobuf. */
import { wire } from '../../../base/protowire.js'
import { type Scalar, type StructSchema, typeSchema } from '../../schema/schema.js'
import { openList, openObject } from '../json-bytes.js'
import { type Note, type JsonOffsets, valueNumbers } from './json-offsets.js'
import type { Plan, Write } from './plan.js'

export interface ValuePlanner {
  readonly wireType: number
  /** The encoding of a null value or an absent non-pointer field. */
  readonly zero: Uint8Array
  readonly note: Note
  /** Adds the value recorded in `slot` to the plan, without a tag. */
  plan(plan: Plan, places: JsonOffsets, slot: number): void
}

const nothing = [0]

/** A planner for strings and numbers, which may differ between objects that share a plan. */
const variable = (wireType: number, write: Write, zero = nothing): ValuePlanner => ({
  wireType,
  zero: Uint8Array.from(zero),
  note: (places, at, slot) => places.variable(at, slot),
  plan: (plan, _, slot) => plan.value(slot, write),
})

const fixed = (wireType: number, write: Write): ValuePlanner => ({
  wireType,
  zero: Uint8Array.from(nothing),
  note: (places, at, slot) => places.value(at, slot),
  plan: (plan, places, slot) => write(plan.fixed, places, slot),
})

const message =
  (write: Write): Write =>
  (writer, places, slot) => {
    const start = writer.begin(1)
    write(writer, places, slot)
    writer.end(start, 1)
  }

const zeroDigit = 0x30
/** A number with this many digits always fits in 31 bits. */
const shortDigits = 9

export const text: Write = (writer, places, slot) => {
  const { json, numbers } = places
  const end = numbers[slot + 1] as number
  if (end > 0 && places.isText(slot)) {
    const start = (numbers[slot] as number) + 1
    writer.varint(end - 1 - start)
    writer.part(json, start, end - 1)
  } else writer.string(String(places.valueOf(slot)))
}

const integer: Write = (writer, places, slot) => {
  const { json, numbers } = places
  const from = numbers[slot] as number
  const end = numbers[slot + 1] as number
  let value = 0
  let at = from
  for (; at < end; at++) {
    const digit = (json[at] as number) - zeroDigit
    if (digit < 0 || digit > 9) break
    value = value * 10 + digit
  }
  writer.varint(at === end && end - from <= shortDigits ? value : (places.valueOf(slot) as number | bigint))
}

const boolean: Write = (writer, { json, numbers }, slot) => writer.varint(json[numbers[slot] as number] === trueStart ? 1 : 0)
const trueStart = 0x74

const bytes: Write = (writer, places, slot) =>
  writer.bytes(Uint8Array.from(atob(places.valueOf(slot) as string), (char) => char.charCodeAt(0)))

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

function secondsOf(places: JsonOffsets, slot: number): number {
  const { json, numbers } = places
  const from = numbers[slot] as number
  const two = (at: number) => (json[from + at] as number) * 10 + (json[from + at + 1] as number) - zeroDigit * 11
  // Date.UTC maps years before 100 to the 1900s.
  if ((numbers[slot + 1] as number) - from === plainTimeLength && two(1) >= 10)
    return Date.UTC(two(1) * 100 + two(3), two(6) - 1, two(9), two(12), two(15), two(18)) / 1000
  return Math.floor(Date.parse(places.valueOf(slot) as string) / 1000)
}

/** Seconds and nanoseconds since 1970; the zero time is an empty message. */
const time: Write = (writer, places, slot) => {
  writer.tag(1, wire.varint)
  writer.varint(secondsOf(places, slot))
  writer.tag(2, wire.varint)
  writer.varint(0)
}

const microTime: Write = (writer, places, slot) => {
  const micros = (/\.(\d{1,6})/.exec(places.textOf(slot))?.[1] ?? '').padEnd(6, '0')
  writer.tag(1, wire.varint)
  writer.varint(secondsOf(places, slot))
  writer.tag(2, wire.varint)
  writer.varint(Number(micros) * 1000)
}

const intOrString: Write = (writer, places, slot) => {
  const isText = places.isText(slot)
  writer.tag(1, wire.varint)
  writer.varint(isText ? 1 : 0)
  writer.tag(2, wire.varint)
  if (isText) writer.varint(0)
  else integer(writer, places, slot)
  writer.tag(3, wire.bytes)
  if (isText) text(writer, places, slot)
  else writer.varint(0)
}

const quantity: Write = (writer, places, slot) => {
  writer.tag(1, wire.bytes)
  text(writer, places, slot)
}

const string = variable(wire.bytes, text)

/** A list of strings that is wrapped in its own message. */
const items: ValuePlanner = {
  ...string,
  note: (places, at, slot) => places.list(at, slot, string.note),
  plan(plan, places, slot) {
    plan.open()
    planList(plan, places, slot, 1, string)
    plan.close()
  },
}

export function planList(plan: Plan, places: JsonOffsets, slot: number, field: number, element: ValuePlanner): void {
  for (let at = places.numbers[slot] as number; at !== 0; at = places.next(at)) {
    plan.fixed.tag(field, element.wireType)
    planElement(plan, places, at, element)
  }
}

export function planElement(plan: Plan, places: JsonOffsets, slot: number, element: ValuePlanner): void {
  if (places.numbers[slot] === 0) plan.fixed.raw(element.zero)
  else element.plan(plan, places, slot)
}

const flag = fixed(wire.varint, boolean)
const [isSchema, isList, isFlag] = [1, 2, 3]

/** A union of a schema, in `schemaField`, and another type, in `otherField`. */
function schemaOr(schema: () => ValuePlanner, schemaField: number, otherField: number, other?: ValuePlanner): ValuePlanner {
  return {
    wireType: wire.bytes,
    zero: flag.zero,
    // Record the variant separately, so that an empty list still counts as present.
    note(places, at, slot) {
      const inner = places.reserve(valueNumbers)
      const first = places.json[at]
      places.numbers[slot] = inner
      places.numbers[slot + 1] = first === openObject ? isSchema : first === openList ? isList : isFlag
      if (first === openObject) return schema().note(places, at, inner)
      return first === openList ? places.list(at, inner, (other ?? schema()).note) : places.value(at, inner)
    },
    plan(plan, places, slot) {
      const inner = places.numbers[slot] as number
      const kind = places.numbers[slot + 1]
      plan.open()
      if (kind === isList) planList(plan, places, inner, otherField, other ?? schema())
      if (other === flag) {
        plan.fixed.tag(otherField, wire.varint)
        if (kind === isSchema) plan.fixed.varint(1)
        else flag.plan(plan, places, inner)
      }
      if (kind === isSchema) {
        plan.fixed.tag(schemaField, wire.bytes)
        schema().plan(plan, places, inner)
      }
      plan.close()
    },
  }
}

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
    float64: variable(wire.fixed64, (writer, places, slot) => writer.double(Number(places.valueOf(slot))), Array<number>(8).fill(0)),
    quantity: variable(wire.bytes, message(quantity), [3, 8 + wire.bytes, 1, zeroDigit]),
    intOrString: variable(wire.bytes, message(intOrString), [6, 8, 0, 16, 0, 24 + wire.bytes, 0]),
    time: variable(wire.bytes, message(time)),
    microTime: variable(wire.bytes, message(microTime)),
    raw: json,
    json,
    fields: json,
    any: json,
    schemaOrArray: schemaOr(schema, 1, 2),
    schemaOrBool: schemaOr(schema, 2, 1, flag),
    schemaOrStrings: schemaOr(schema, 1, 2, string),
  }
}
