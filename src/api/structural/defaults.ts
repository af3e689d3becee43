import { cloneJson } from '../clone-json.js'
import type { JsonObject, JsonValue } from '../object.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { additionalOf, itemsOf, propertiesOf } from './members.js'

type Defaulter = (value: JsonValue) => void

interface Member {
  readonly name: string
  readonly standard: JsonValue | undefined
  readonly nullable: boolean
  readonly inner: Defaulter | undefined
}

/** Of an item, or a member without a name of its own: it is there, but a null that may not be one is as good as missing. */
function compileElement(schema: JSONSchemaProps | undefined): ((value: JsonValue) => JsonValue) | undefined {
  const inner = schema && compile(schema)
  const standard = schema?.default as JsonValue | undefined
  if (!inner && standard === undefined) return undefined
  return (value) => {
    const filled = value === null && !schema?.nullable && standard !== undefined ? cloneJson(standard) : value
    inner?.(filled)
    return filled
  }
}

/** Fills in defaults, in place; undefined when there are none below this schema. */
function compile(schema: JSONSchemaProps): Defaulter | undefined {
  const members = propertiesOf(schema).flatMap(([name, member]): Member[] => {
    const inner = compile(member)
    const standard = member.default as JsonValue | undefined
    return inner || standard !== undefined ? [{ name, standard, nullable: member.nullable === true, inner }] : []
  })
  const known = new Set(propertiesOf(schema).map(([name]) => name))
  const inAdditional = compileElement(additionalOf(schema))
  const inItems = compileElement(itemsOf(schema))
  if (members.length === 0 && !inAdditional && !inItems) return undefined
  return (value) => {
    if (Array.isArray(value)) {
      if (inItems) for (const [i, item] of value.entries()) value[i] = inItems(item)
      return
    }
    if (typeof value !== 'object' || value === null) return
    const object: JsonObject = value
    for (const { name, standard, nullable, inner } of members) {
      const isMissing = object[name] === undefined || (object[name] === null && !nullable)
      if (isMissing && standard !== undefined) object[name] = cloneJson(standard)
      if (object[name] !== undefined) inner?.(object[name])
    }
    if (!inAdditional) return
    for (const name of Object.keys(object)) if (!known.has(name)) object[name] = inAdditional(object[name] as JsonValue)
  }
}

export function compileDefaults(schema: JSONSchemaProps): Defaulter {
  return compile(schema) ?? (() => undefined)
}
