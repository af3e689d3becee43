/**
 * Transcodes JSON to protobuf without building an object. It records the offset of each field, builds a plan that orders the fields by tag,
 * and executes the plan. The plan is reused if the next object differs only in strings, numbers and field sets.
 * As in gogo/protobuf, non-pointer fields are always written and maps are sorted by key.
 *
 * For example, an HTTPHeader has the fields name = 1 and value = 2. For {"value":"b","name":"a"}, the three steps are:
 *
 * 1. Scan: the slot of `value` gets the offsets 9 and 12, and the slot of `name` gets 20 and 23.
 * 2. Plan: open a message, the fixed tag 0a, the string in the slot of `name`, the fixed tag 12, the string in the slot of `value`, close.
 * 3. Write: 06 (the length), 0a 01 61 (name), 12 01 62 (value). Tags and bytes are in hexadecimal.
 *
 * If {"value":"long","name":"c"} comes next, the text around its strings is the same. Only the two slots are updated before step 3.
 */
import { ProtoWriter, wire } from '../../../base/protowire.js'
import type { Field, Schema, StructSchema } from '../../schema/schema.js'
import { afterColon, afterSpace, closeObject, comma, endOfText } from '../json-bytes.js'
import { fieldsByTag } from '../protobuf-fields.js'
import { type Scan, JsonOffsets, valueNumbers } from './json-offsets.js'
import { Plan } from './plan.js'
import { planElement, planList, scalarPlanners, tagOf, text, type ValuePlanner } from './scalars.js'

/** An object's first slot is always set. Inlined Go structs use it, because they are never absent. */
const presenceSlot = 0

interface Member {
  /** The field name, including its quotes. */
  readonly name: Uint8Array
  readonly slot: number
  readonly scan: Scan
  readonly hint: OrderHint
}

/** Remembers which field came next last time, because objects of one type usually have the same field order. */
interface OrderHint {
  next?: Member
}

/** A field on the wire. */
interface Part {
  /** The slot of the JSON field. */
  readonly slot: number
  /** This is 0 for lists and maps, which write a tag for each element. */
  readonly tag: number
  /** The tag and zero value to write if a non-pointer field is absent. */
  readonly zero: Uint8Array | undefined
  readonly plan: ValuePlanner['plan']
}

interface Message {
  readonly members: readonly Member[]
  readonly parts: readonly Part[]
}

const encoder = new TextEncoder()
const planners = new WeakMap<StructSchema, ValuePlanner>()
const scalars = scalarPlanners(messagePlanner)

/** Larger input gets its own buffers, so that they are not retained. */
export const keptBytesMax = 2 ** 18
/** The offsets, plan and schema of the previous object. */
const offsets = new JsonOffsets()
const plan = new Plan()
let planned: StructSchema | undefined

/** Writes an object's JSON as a length-prefixed message. The JSON must be valid. */
export function writeMessage(writer: ProtoWriter, schema: StructSchema, json: Uint8Array): void {
  if (json.length > keptBytesMax) return writeOnce(writer, messagePlanner(schema), json)
  if (planned !== schema || !offsets.rescanIfSameShape(json)) {
    planned = undefined
    makePlan(plan, offsets, messagePlanner(schema), json)
    planned = schema
  }
  plan.write(writer, offsets)
}

function writeOnce(writer: ProtoWriter, planner: ValuePlanner, json: Uint8Array): void {
  const plan = new Plan()
  const offsets = new JsonOffsets()
  makePlan(plan, offsets, planner, json)
  plan.write(writer, offsets)
}

function makePlan(plan: Plan, offsets: JsonOffsets, planner: ValuePlanner, json: Uint8Array): void {
  offsets.begin(json)
  plan.begin()
  const slot = offsets.reserve(valueNumbers)
  planner.scan(offsets, 0, slot)
  planner.plan(plan, offsets, slot)
  plan.finish()
}

function messagePlanner(schema: StructSchema): ValuePlanner {
  let planner = planners.get(schema)
  if (!planner) planners.set(schema, (planner = makePlanner(schema)))
  return planner
}

function makePlanner(schema: StructSchema): ValuePlanner {
  // Compiling on first use supports recursive types.
  let compiled: Message | undefined
  let zero: Uint8Array | undefined
  const first: OrderHint = {}
  const planner: ValuePlanner = {
    wireType: wire.bytes,
    get zero() {
      return (zero ??= zeroOf(planner))
    },
    scan(offsets, at, slot) {
      const { members } = (compiled ??= compile(schema))
      const base = offsets.reserve(presenceSlot + 1 + members.length * valueNumbers)
      offsets.numbers[slot] = base
      offsets.numbers[base + presenceSlot] = 1
      return scanMembers(offsets, at, base, members, first)
    },
    plan(plan, offsets, slot) {
      const { parts } = (compiled ??= compile(schema))
      planParts(plan, offsets, offsets.numbers[slot] as number, parts)
    },
  }
  return planner
}

function zeroOf(planner: ValuePlanner): Uint8Array {
  const writer = new ProtoWriter()
  writeOnce(writer, planner, encoder.encode('{}'))
  return writer.finish()
}

function scanMembers(offsets: JsonOffsets, from: number, base: number, members: readonly Member[], first: OrderHint): number {
  const { json } = offsets
  let hint = first
  let at = afterSpace(json, from + 1)
  while (json[at] !== closeObject) {
    if (json[at] === comma) at = afterSpace(json, at + 1)
    let member = hint.next
    if (!member || !isAt(json, at, member.name)) member = members.find(({ name }) => isAt(json, at, name))
    if (member) {
      hint.next = member
      hint = member.hint
      at = offsets.unlessNull(afterColon(json, at + member.name.length), base + member.slot, member.scan)
    } else at = offsets.skip(afterColon(json, endOfText(json, at) + 1))
    at = afterSpace(json, at)
  }
  return at + 1
}

function isAt(json: Uint8Array, at: number, name: Uint8Array): boolean {
  for (let i = 0; i < name.length; i++) if (json[at + i] !== name[i]) return false
  return true
}

function compile({ fields }: StructSchema): Message {
  const slots = new Map(fields.map((field, i) => [field, presenceSlot + 1 + i * valueNumbers]))
  return {
    members: fields.map((field) => ({
      name: encoder.encode(JSON.stringify(field.name)),
      slot: slots.get(field) as number,
      scan: scannerFor(field.schema),
      hint: {},
    })),
    parts: partsOf(fields, 0, slots),
  }
}

function scannerFor(schema: Schema): Scan {
  if (schema.kind !== 'list' && schema.kind !== 'map') return plannerOf(schema).scan
  const { scan } = plannerOf(schema.element)
  return schema.kind === 'list' ? (offsets, at, slot) => offsets.list(at, slot, scan) : (offsets, at, slot) => offsets.map(at, slot, scan)
}

function plannerOf(schema: Schema): ValuePlanner {
  if (schema.kind === 'scalar') return scalars[schema.scalar]
  if (schema.kind === 'struct') return messagePlanner(schema)
  throw new Error('assertion failed: a list of lists cannot be encoded as protobuf')
}

function planParts(plan: Plan, offsets: JsonOffsets, base: number, parts: readonly Part[]): void {
  const { numbers } = offsets
  plan.open()
  for (const part of parts) {
    const slot = base + part.slot
    if (numbers[slot] !== 0) {
      if (part.tag !== 0) plan.fixed.varint(part.tag)
      part.plan(plan, offsets, slot)
    } else if (part.zero !== undefined) plan.fixed.raw(part.zero)
  }
  plan.close()
}

/** `depth` is the number of tag path elements already consumed. */
function partsOf(all: readonly Field[], depth: number, slots: ReadonlyMap<Field, number>): Part[] {
  return fieldsByTag(all, depth).map(({ tag, field, inlined }) =>
    field ? partOf(field, tag, slots.get(field) as number) : inlinedPart(tag, partsOf(inlined, depth + 1, slots)),
  )
}

const inlinedPart = (tag: number, parts: readonly Part[]): Part => ({
  slot: presenceSlot,
  tag: tagOf(tag, wire.bytes),
  zero: undefined,
  plan: (plan, offsets, base) => planParts(plan, offsets, base, parts),
})

function partOf({ schema, pointer }: Field, tag: number, slot: number): Part {
  const many = { slot, tag: 0, zero: undefined }
  if (schema.kind === 'list') {
    const element = plannerOf(schema.element)
    return { ...many, plan: (plan, offsets, slot) => planList(plan, offsets, slot, tag, element) }
  }
  if (schema.kind === 'map') {
    const element = plannerOf(schema.element)
    return { ...many, plan: (plan, offsets, slot) => planMap(plan, offsets, slot, tag, element) }
  }
  const value = plannerOf(schema)
  const hasZero = !pointer && !(schema.kind === 'scalar' && withoutZero.has(schema.scalar))
  return { slot, tag: tagOf(tag, value.wireType), zero: hasZero ? tagged(tag, value) : undefined, plan: value.plan }
}

function tagged(tag: number, { wireType, zero }: ValuePlanner): Uint8Array {
  const writer = new ProtoWriter()
  writer.tag(tag, wireType)
  writer.raw(zero)
  return writer.finish()
}

/** Slices and similar Go types, which are omitted when absent even though they are not pointers. */
const withoutZero: ReadonlySet<string> = new Set(['bytes', 'items', 'any', 'schemaOrArray', 'schemaOrBool', 'schemaOrStrings'])

/** A map is a list of entries { key: 1, value: 2 }, written in the order of their keys. */
function planMap(plan: Plan, offsets: JsonOffsets, slot: number, tag: number, element: ValuePlanner): void {
  for (const entry of offsets.entries(slot)) {
    plan.fixed.tag(tag, wire.bytes)
    plan.open()
    plan.fixed.tag(1, wire.bytes)
    text(plan.fixed, offsets, offsets.keyOf(entry))
    plan.fixed.tag(2, element.wireType)
    planElement(plan, offsets, entry, element)
    plan.close()
  }
}
