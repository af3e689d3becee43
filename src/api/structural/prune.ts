import { decode, DecodeError } from '../codec/decode.js'
import { stringifyJson } from '../codec/exact-json.js'
import type { JsonObject, JsonValue } from '../object.js'
import { typeSchema } from '../schema/schema.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { additionalOf, itemsOf, propertiesOf } from './members.js'
import { type Path, pathText } from './path.js'

/** Removes unknown fields and disallowed nulls in place. Calls `unknown` with the path of each unknown field. */
export type Pruner = (value: JsonValue, path: Path, unknown?: (path: string) => void) => void

const objectMeta = () => typeSchema('io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta')
const typeMembers = new Set(['apiVersion', 'kind', 'metadata'])

/**
 * The root and embedded resources implicitly allow apiVersion, kind and metadata. A 'keptItem' inherits preserve-unknown-fields from its
 * list. With `keepsNulls`, only unknown fields are removed.
 */
export function compilePruner(schema: JSONSchemaProps, place: 'root' | 'value' | 'keptItem' = 'value', keepsNulls = false): Pruner {
  const embedded = schema['x-kubernetes-embedded-resource'] === true
  const hasType = embedded || place === 'root'
  const preserves = schema['x-kubernetes-preserve-unknown-fields'] === true || place === 'keptItem'
  const members = new Map(propertiesOf(schema).map(([name, member]) => [name, lazily(member, keepsNulls)]))
  // A boolean additionalProperties does not describe the values. If it is false, validation rejects the fields, so keep them.
  const additional: JSONSchemaProps | undefined =
    typeof schema.additionalProperties === 'boolean' ? { nullable: true } : additionalOf(schema)
  const pruneAdditional = additional && lazily(additional, keepsNulls)
  // The items of an unexpected list have no known fields.
  const pruneItem = lazily(itemsOf(schema) ?? {}, keepsNulls, preserves ? 'keptItem' : 'value')
  const pruneMember = (object: JsonObject, name: string, path: Path, unknown?: (path: string) => void) => {
    const member = members.get(name) ?? pruneAdditional
    const value = object[name] as JsonValue
    if (hasType && typeMembers.has(name)) return
    if (!member) {
      if (preserves) return
      unknown?.(pathText(path, name))
      delete object[name]
    } else if (value === null) {
      // Keep a null map value that has a default, because defaulting cannot restore a deleted key.
      if (!member.nullable && !(additional?.default !== undefined && !members.has(name))) delete object[name]
    } else if (typeof value === 'object') {
      path.push(name)
      member.prune(value, path, unknown)
      path.pop()
    }
  }
  return (value, path, unknown) => {
    if (Array.isArray(value)) {
      for (const [index, item] of value.entries()) {
        path.push(index)
        pruneItem.prune(item, path, unknown)
        path.pop()
      }
    } else if (typeof value === 'object' && value !== null) {
      if (embedded) coerceType(value, path, unknown)
      for (const name of Object.keys(value)) pruneMember(value, name, path, unknown)
    }
  }
}

interface Member {
  readonly nullable: boolean
  readonly prune: Pruner
}

/** Compiles on first use, because most objects use only a small part of their schema. */
function lazily(schema: JSONSchemaProps, keepsNulls: boolean, place: 'value' | 'keptItem' = 'value'): Member {
  let prune: Pruner | undefined
  return {
    nullable: keepsNulls || schema.nullable === true,
    prune(value, path, unknown) {
      prune ??= compilePruner(schema, place, keepsNulls)
      prune(value, path, unknown)
    },
  }
}

function coerceType(object: JsonObject, path: Path, unknown?: (path: string) => void): void {
  for (const name of ['apiVersion', 'kind'])
    if (name in object && typeof object[name] !== 'string') {
      const at = pathText(path, name)
      throw new DecodeError(at, `${at}: Invalid value: ${stringifyJson(object[name])}: must be a string`)
    }
  if (object.metadata === undefined) return
  const at = pathText(path, 'metadata')
  object.metadata = decode(objectMeta(), object.metadata ?? {}, unknown && ((inner) => unknown(`${at}.${inner}`))) as JsonObject
}
