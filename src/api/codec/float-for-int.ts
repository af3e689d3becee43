import type { JsonValue } from '../object.js'
import type { Scalar, Schema, StructSchema } from '../schema/schema.js'
import { type Path, pathText } from '../structural/path.js'
import { DecodeError } from './decode.js'
import { goPlace } from './go-errors.js'
import { type WholeFloats, wholeFloatsOf } from './exact-json.js'

const ints = new Set<Scalar>(['int32', 'int64', 'intOrString'])

/** Throws DecodeError if an integer field is written as a float. encoding/json rejects both 10.0 and 1e2. */
export function assertNoFloatsForInts(schema: StructSchema, value: JsonValue): void {
  const floats = wholeFloatsOf(value)
  if (floats.size > 0) assertMembers(schema, schema, value, floats, [])
}

function assertMembers(root: StructSchema, schema: Schema, value: JsonValue, floats: WholeFloats, path: Path): void {
  if (typeof value !== 'object' || value === null) return
  for (const name of floats.get(value) ?? []) {
    const member = memberSchema(schema, name)
    if (member?.kind !== 'scalar' || !ints.has(member.scalar)) continue
    const number = (value as Readonly<Record<string | number, JsonValue>>)[name] as number
    const text = Number.isInteger(number) && Math.abs(number) < 1e21 ? number.toFixed(1) : String(number)
    const steps = [...path, name].map((step) => (typeof step === 'number' ? `[${step}]` : step))
    const type = member.scalar === 'int64' ? 'int64' : 'int32'
    throw new DecodeError(pathText(path, name), `json: cannot unmarshal number ${text} into Go ${goPlace(root, steps)} of type ${type}`)
  }
  for (const name of Array.isArray(value) ? value.keys() : Object.keys(value)) {
    const child = (value as Readonly<Record<string | number, JsonValue>>)[name] as JsonValue
    const member = typeof child === 'object' ? memberSchema(schema, name) : undefined
    if (!member) continue
    path.push(name)
    assertMembers(root, member, child, floats, path)
    path.pop()
  }
}

function memberSchema(schema: Schema, name: string | number): Schema | undefined {
  if (schema.kind === 'struct') return schema.byName.get(String(name))?.schema
  return schema.kind === 'scalar' ? undefined : schema.element
}
