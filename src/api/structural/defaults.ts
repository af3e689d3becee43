import { cloneJson } from '../clone-json.js'
import { stringifyJson } from '../codec/exact-json.js'
import type { JsonObject, JsonValue } from '../object.js'
import { tooLarge } from '../status.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { additionalOf, itemsOf, propertiesOf } from './members.js'

/** How many more bytes of defaults may be added to the object. */
interface Budget {
  bytes: number
}

type Defaulter = (value: JsonValue, budget: Budget) => void

/** Returns a function that makes a copy of the schema's default and charges its size, or undefined if there is no default. */
function compileStandard(schema: JSONSchemaProps | undefined, name = ''): ((budget: Budget) => JsonValue) | undefined {
  const standard = schema?.default as JsonValue | undefined
  if (standard === undefined) return undefined
  const bytes = name.length + stringifyJson(standard).length
  return (budget) => {
    if ((budget.bytes -= bytes) < 0) throw tooLarge('the object is too large to store after the defaults in its schema are applied')
    return cloneJson(standard)
  }
}

interface Member {
  readonly name: string
  readonly standard: ((budget: Budget) => JsonValue) | undefined
  readonly nullable: boolean
  readonly inner: Defaulter | undefined
}

/** Compiles defaulting for list items and map values. A null that is not nullable counts as missing. */
function compileElement(schema: JSONSchemaProps | undefined): ((value: JsonValue, budget: Budget) => JsonValue) | undefined {
  const inner = schema && compile(schema)
  const standard = compileStandard(schema)
  if (!inner && standard === undefined) return undefined
  return (value, budget) => {
    const filled = value === null && !schema?.nullable && standard !== undefined ? standard(budget) : value
    inner?.(filled, budget)
    return filled
  }
}

/** Returns a function that sets defaults in place, or undefined if the schema has none. */
function compile(schema: JSONSchemaProps): Defaulter | undefined {
  const members = propertiesOf(schema).flatMap(([name, member]): Member[] => {
    const inner = compile(member)
    const standard = compileStandard(member, name)
    return inner || standard !== undefined ? [{ name, standard, nullable: member.nullable === true, inner }] : []
  })
  const known = new Set(propertiesOf(schema).map(([name]) => name))
  const inAdditional = compileElement(additionalOf(schema))
  const inItems = compileElement(itemsOf(schema))
  if (members.length === 0 && !inAdditional && !inItems) return undefined
  return (value, budget) => {
    if (Array.isArray(value)) {
      if (inItems) for (const [i, item] of value.entries()) value[i] = inItems(item, budget)
      return
    }
    if (typeof value !== 'object' || value === null) return
    const object: JsonObject = value
    for (const { name, standard, nullable, inner } of members) {
      let member = object[name]
      const isMissing = member === undefined || (member === null && !nullable)
      if (isMissing && standard !== undefined) member = object[name] = standard(budget)
      if (member !== undefined) inner?.(member, budget)
    }
    if (!inAdditional) return
    for (const name of Object.keys(object)) if (!known.has(name)) object[name] = inAdditional(object[name] as JsonValue, budget)
  }
}

/** The returned function throws a 413 error if it would add more than `bytesMax` bytes. */
export function compileDefaults(schema: JSONSchemaProps): (value: JsonValue, bytesMax?: number) => void {
  const fill = compile(schema)
  return (value, bytesMax = Number.POSITIVE_INFINITY) => fill?.(value, { bytes: bytesMax })
}
