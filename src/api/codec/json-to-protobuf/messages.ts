/**
 * Protobuf out of an object's JSON, without the object. First is noted where its members lie; then a plan puts them in the order of
 * their tags; then the plan is written. The next object mostly differs in texts and numbers alone, and is written by the same plan.
 * Messages are as gogo-proto writes them: fields that are no pointers always, maps by key.
 */
import { ProtoWriter, wire } from '../../../base/protowire.js'
import type { Field, Schema, StructSchema } from '../../schema/schema.js'
import { afterColon, afterSpace, closeObject, comma, endOfText } from '../json-bytes.js'
import { fieldsByTag } from '../protobuf-fields.js'
import { type Note, Places, valueNumbers } from './places.js'
import { Plan } from './plan.js'
import { planElement, planList, scalarPlanners, text, type ValuePlanner } from './scalars.js'

/** Of an object's numbers the first stands for itself: what Go inlines there is never absent. */
const alwaysThere = 0

interface Member {
  /** With its quotes. */
  readonly name: Uint8Array
  readonly slot: number
  readonly note: Note
  readonly before: Before
}

/** Objects of one type mostly have their members in one order: what came after a member last time. */
interface Before {
  next?: Member
}

/** A field on the wire. */
interface Part {
  /** Of its member. */
  readonly slot: number
  /** 0: it has many, or none, and plans them itself. */
  readonly tag: number
  /** With its tag, of a field that is no pointer. */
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

/** What a longer text takes is not kept for the next. */
const keptBytesMax = 2 ** 18
/** Of the last object, whose type this is. */
const places = new Places()
const plan = new Plan()
let planned: StructSchema | undefined

/** Writes the message that an object's JSON is: its length, then its fields. The JSON is sound. */
export function writeMessage(writer: ProtoWriter, schema: StructSchema, json: Uint8Array): void {
  if (json.length > keptBytesMax) return writeOnce(writer, messagePlanner(schema), json)
  if (planned !== schema || !places.takeLike(json)) {
    planned = undefined
    makePlan(plan, places, messagePlanner(schema), json)
    planned = schema
  }
  plan.write(writer, places)
}

function writeOnce(writer: ProtoWriter, planner: ValuePlanner, json: Uint8Array): void {
  const plan = new Plan()
  const places = new Places()
  makePlan(plan, places, planner, json)
  plan.write(writer, places)
}

function makePlan(plan: Plan, places: Places, planner: ValuePlanner, json: Uint8Array): void {
  places.begin(json)
  plan.begin()
  const slot = places.reserve(valueNumbers)
  planner.note(places, 0, slot)
  planner.plan(plan, places, slot)
  plan.finish()
}

function messagePlanner(schema: StructSchema): ValuePlanner {
  let planner = planners.get(schema)
  if (!planner) planners.set(schema, (planner = makePlanner(schema)))
  return planner
}

function makePlanner(schema: StructSchema): ValuePlanner {
  // Types that hold themselves are compiled when they are first used.
  let compiled: Message | undefined
  let zero: Uint8Array | undefined
  const first: Before = {}
  const planner: ValuePlanner = {
    wireType: wire.bytes,
    get zero() {
      return (zero ??= zeroOf(planner))
    },
    note(places, at, slot) {
      const { members } = (compiled ??= compile(schema))
      const base = places.reserve(alwaysThere + 1 + members.length * valueNumbers)
      places.numbers[slot] = base
      places.numbers[base + alwaysThere] = 1
      return noteMembers(places, at, base, members, first)
    },
    plan(plan, places, slot) {
      const { parts } = (compiled ??= compile(schema))
      planParts(plan, places, places.numbers[slot] as number, parts)
    },
  }
  return planner
}

function zeroOf(planner: ValuePlanner): Uint8Array {
  const writer = new ProtoWriter()
  writeOnce(writer, planner, encoder.encode('{}'))
  return writer.finish()
}

function noteMembers(places: Places, from: number, base: number, members: readonly Member[], first: Before): number {
  const { json } = places
  let before = first
  let at = afterSpace(json, from + 1)
  while (json[at] !== closeObject) {
    if (json[at] === comma) at = afterSpace(json, at + 1)
    let member = before.next
    if (!member || !isAt(json, at, member.name)) member = members.find(({ name }) => isAt(json, at, name))
    if (member) {
      before.next = member
      before = member.before
      at = places.unlessNull(afterColon(json, at + member.name.length), base + member.slot, member.note)
    } else at = places.skip(afterColon(json, endOfText(json, at) + 1))
    at = afterSpace(json, at)
  }
  return at + 1
}

function isAt(json: Uint8Array, at: number, name: Uint8Array): boolean {
  for (let i = 0; i < name.length; i++) if (json[at + i] !== name[i]) return false
  return true
}

function compile({ fields }: StructSchema): Message {
  const slots = new Map(fields.map((field, i) => [field, alwaysThere + 1 + i * valueNumbers]))
  return {
    members: fields.map((field) => ({
      name: encoder.encode(JSON.stringify(field.name)),
      slot: slots.get(field) as number,
      note: noteOf(field.schema),
      before: {},
    })),
    parts: partsOf(fields, 0, slots),
  }
}

function noteOf(schema: Schema): Note {
  if (schema.kind !== 'list' && schema.kind !== 'map') return plannerOf(schema).note
  const { note } = plannerOf(schema.element)
  return schema.kind === 'list' ? (places, at, slot) => places.list(at, slot, note) : (places, at, slot) => places.map(at, slot, note)
}

function plannerOf(schema: Schema): ValuePlanner {
  if (schema.kind === 'scalar') return scalars[schema.scalar]
  if (schema.kind === 'struct') return messagePlanner(schema)
  throw new Error('assertion failed: a list of lists cannot be encoded as protobuf')
}

function planParts(plan: Plan, places: Places, base: number, parts: readonly Part[]): void {
  const { numbers } = places
  plan.open()
  for (const part of parts) {
    const slot = base + part.slot
    if (numbers[slot] !== 0) {
      if (part.tag !== 0) plan.fixed.varint(part.tag)
      part.plan(plan, places, slot)
    } else if (part.zero !== undefined) plan.fixed.raw(part.zero)
  }
  plan.close()
}

/** `depth`: how many steps of the fields' tag paths have been taken already. */
function partsOf(all: readonly Field[], depth: number, slots: ReadonlyMap<Field, number>): Part[] {
  return fieldsByTag(all, depth).map(({ tag, field, inlined }) =>
    field ? partOf(field, tag, slots.get(field) as number) : inlinedPart(tag, partsOf(inlined, depth + 1, slots)),
  )
}

const inlinedPart = (tag: number, parts: readonly Part[]): Part => ({
  slot: alwaysThere,
  tag: tagOf(tag, wire.bytes),
  zero: undefined,
  plan: (plan, places, base) => planParts(plan, places, base, parts),
})

function partOf({ schema, pointer }: Field, tag: number, slot: number): Part {
  const many = { slot, tag: 0, zero: undefined }
  if (schema.kind === 'list') {
    const element = plannerOf(schema.element)
    return { ...many, plan: (plan, places, slot) => planList(plan, places, slot, tag, element) }
  }
  if (schema.kind === 'map') {
    const element = plannerOf(schema.element)
    return { ...many, plan: (plan, places, slot) => planMap(plan, places, slot, tag, element) }
  }
  const value = plannerOf(schema)
  const hasZero = !pointer && !(schema.kind === 'scalar' && withoutZero.has(schema.scalar))
  return { slot, tag: tagOf(tag, value.wireType), zero: hasZero ? tagged(tag, value) : undefined, plan: value.plan }
}

const tagOf = (field: number, wireType: number) => field * 8 + wireType

function tagged(tag: number, { wireType, zero }: ValuePlanner): Uint8Array {
  const writer = new ProtoWriter()
  writer.tag(tag, wireType)
  writer.raw(zero)
  return writer.finish()
}

/** Slices and the like in Go: those of nothing are not written, pointers or not. */
const withoutZero: ReadonlySet<string> = new Set(['bytes', 'items', 'any', 'schemaOrArray', 'schemaOrBool', 'schemaOrStrings'])

/** A map is a list of entries { key: 1, value: 2 }, written in the order of their keys. */
function planMap(plan: Plan, places: Places, slot: number, tag: number, element: ValuePlanner): void {
  for (const entry of places.entries(slot)) {
    plan.fixed.tag(tag, wire.bytes)
    plan.open()
    plan.fixed.tag(1, wire.bytes)
    text(plan.fixed, places, places.keyOf(entry))
    plan.fixed.tag(2, element.wireType)
    planElement(plan, places, entry, element)
    plan.close()
  }
}
