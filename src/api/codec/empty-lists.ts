import type { Field, Schema, StructSchema } from '../schema/schema.js'

type Clear = (value: object) => void

const compiled = new Map<StructSchema, Clear | undefined>()

/**
 * Returns a function that replaces empty lists with null in place, as upstream's protobuf storage does. Lists with omitempty are already
 * removed. Returns undefined if the type has no other lists.
 */
export function emptyListClearer(schema: StructSchema): Clear | undefined {
  if (compiled.has(schema)) return compiled.get(schema)
  let clear: Clear | undefined
  // The placeholder supports recursive types.
  compiled.set(schema, (value) => clear?.(value))
  const steps = schema.fields.flatMap((field) => stepOf(field) ?? [])
  if (steps.length > 0)
    clear = (value) => {
      for (const step of steps) step(value)
    }
  compiled.set(schema, clear)
  return clear
}

function stepOf(field: Field): Clear | undefined {
  const { name, schema } = field
  const inner = clearerOf(schema)
  const isPrinted = schema.kind === 'list' && !field.omitEmpty && !field.pointer
  if (!inner && !isPrinted) return undefined
  return (value) => {
    const owner = value as Record<string, unknown>
    const member = owner[name]
    if (typeof member !== 'object' || member === null) return
    if (isPrinted && (member as unknown[]).length === 0) owner[name] = null
    else inner?.(member)
  }
}

function clearerOf(schema: Schema): Clear | undefined {
  if (schema.kind === 'struct') return emptyListClearer(schema)
  const element = schema.kind === 'scalar' ? undefined : clearerOf(schema.element)
  if (!element) return undefined
  return (value) => {
    for (const item of Object.values(value) as unknown[]) if (typeof item === 'object' && item !== null) element(item)
  }
}
