/** Walks a value along with its schema, skipping subtrees that have nothing to check. */
import { abbreviate, lengthMax } from '../error-limits.js'
import { append } from '../lists.js'
import type { JsonObject } from '../object.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import type { FieldError } from '../status.js'
import { additionalOf, itemsOf, propertiesOf } from './members.js'

/** Checks one value. `path` returns a path such as "spec.list[0]" or "spec.map[key]". */
export type ValueCheck = (value: object, path: () => string) => readonly FieldError[]

type Walk = (value: object, steps: string[], errors: FieldError[]) => void

/** `lookAt` returns the check for a subschema. The result is undefined if no subschema has a check. */
export function compileWalk(
  schema: JSONSchemaProps,
  lookAt: (schema: JSONSchemaProps) => ValueCheck | undefined,
): ((value: object) => FieldError[]) | undefined {
  const walk = compile(schema, lookAt)
  return (
    walk &&
    ((value) => {
      const errors: FieldError[] = []
      walk(value, [], errors)
      return errors
    })
  )
}

function compile(schema: JSONSchemaProps, lookAt: (schema: JSONSchemaProps) => ValueCheck | undefined): Walk | undefined {
  const look = lookAt(schema)
  const items = itemsOf(schema)
  const item = items && compile(items, lookAt)
  const members = new Map<string, Walk>()
  for (const [name, member] of propertiesOf(schema)) {
    const walk = compile(member, lookAt)
    if (walk) members.set(name, walk)
  }
  const additionalSchema = additionalOf(schema)
  const additional = additionalSchema && compile(additionalSchema, lookAt)
  if (!look && !item && members.size === 0 && !additional) return undefined
  return (value, steps, errors) => {
    if (look)
      append(
        errors,
        look(value, () => steps.join('').replace(/^\./, '')),
      )
    const enter = (walk: Walk, inner: unknown, step: string) => {
      if (typeof inner !== 'object' || inner === null) return
      steps.push(step)
      walk(inner, steps, errors)
      steps.pop()
    }
    if (Array.isArray(value)) {
      if (item) for (const [i, inner] of value.entries()) enter(item, inner, `[${i}]`)
      return
    }
    for (const name of Object.keys(value)) {
      const member = members.get(name)
      const walk = member ?? additional
      if (walk) enter(walk, (value as JsonObject)[name], member ? `.${name}` : `[${abbreviate(name, lengthMax.name)}]`)
    }
  }
}
