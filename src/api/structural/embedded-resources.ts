/** Validates the apiVersion, kind and metadata of embedded resources (x-kubernetes-embedded-resource). */
import { decode, DecodeError } from '../codec/decode.js'
import type { JsonObject, JsonValue, UnknownObject } from '../object.js'
import { typeSchema } from '../schema/schema.js'
import type { FieldError } from '../status.js'
import type { JSONSchemaProps } from '../types/apiextensions-v1.js'
import { FieldErrors } from '../validation/field-errors.js'
import type { ObjectMeta } from '../types/meta-v1.js'
import { validateObjectMeta } from '../validation/metadata.js'
import { mustBeLabel } from '../validation/names.js'
import { compileWalk } from './schema-walk.js'

/** Returns undefined if the schema has no embedded resources. */
export function compileEmbedded(schema: JSONSchemaProps): ((value: object) => FieldError[]) | undefined {
  return compileWalk(schema, (each) =>
    each['x-kubernetes-embedded-resource']
      ? (value, path) => (Array.isArray(value) ? [] : validateResource(value as Record<string, unknown>, path()))
      : undefined,
  )
}

/** Finds a non-string apiVersion or kind, and malformed metadata. In a request, decoding already rejects these. */
export function compileMalformed(schema: JSONSchemaProps): ((value: object) => FieldError[]) | undefined {
  return compileWalk(schema, (each) =>
    each['x-kubernetes-embedded-resource'] ? (value, path) => validateWellFormed(value as JsonObject, path()) : undefined,
  )
}

function validateWellFormed({ apiVersion, kind, metadata }: JsonObject, path: string): FieldError[] {
  const invalid = (name: string, value: unknown, detail: string): FieldError => ({
    path: below(path, name),
    reason: 'FieldValueInvalid',
    value,
    detail,
  })
  const found = Object.entries({ apiVersion, kind }).flatMap(([name, value]) =>
    value === undefined || typeof value === 'string' ? [] : [invalid(name, value, 'must be a string')],
  )
  const problem = metadataError(metadata)
  return problem === undefined ? found : [...found, invalid('metadata', metadata, problem)]
}

function metadataError(metadata: JsonValue | undefined): string | undefined {
  if (metadata === undefined || metadata === null) return undefined
  try {
    decode(typeSchema('io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta'), metadata)
    return undefined
  } catch (error) {
    if (error instanceof DecodeError) return error.message
    throw error
  }
}

/**
 * Returns a function that removes malformed fields from embedded resources, or undefined if the schema has none. This keeps objects
 * readable that were stored before their schema declared the embedded resource.
 */
export function compileRepair(schema: JSONSchemaProps): ((value: object) => void) | undefined {
  return compileWalk(schema, (each) => {
    if (!each['x-kubernetes-embedded-resource']) return undefined
    return (value) => {
      if (!Array.isArray(value)) repair(value as JsonObject)
      return []
    }
  })
}

function repair(resource: JsonObject): void {
  for (const name of ['apiVersion', 'kind']) if (name in resource && typeof resource[name] !== 'string') delete resource[name]
  const { metadata } = resource
  if (metadataError(metadata) === undefined) return
  if (typeof metadata !== 'object' || metadata === null || Array.isArray(metadata)) {
    delete resource.metadata
    return
  }
  for (const [name, value] of Object.entries(metadata)) if (metadataError({ [name]: value }) !== undefined) delete metadata[name]
}

const below = (path: string, name: string) => (path === '' ? name : `${path}.${name}`)
const versionText = /^[^/]+(?:\/[^/]+)?$/
const kindLabel = /^[a-z](?:[-a-z0-9]{0,61}[a-z0-9])?$/

function validateResource(resource: Readonly<Record<string, unknown>>, path: string): FieldError[] {
  const found: FieldError[] = []
  const check = (name: 'apiVersion' | 'kind', isGood: (text: string) => boolean) => {
    const at = below(path, name)
    const value = Object.hasOwn(resource, name) ? resource[name] : undefined
    if (value === undefined) found.push({ path: at, reason: 'FieldValueRequired', detail: '' })
    else if (typeof value !== 'string') found.push({ path: at, reason: 'FieldValueInvalid', value, detail: 'must be a string' })
    else if (!isGood(value))
      found.push({ path: at, reason: 'FieldValueInvalid', value, detail: value ? `must be a valid ${name}` : 'must not be empty' })
  }
  check('apiVersion', (text) => versionText.test(text))
  check('kind', (text) => kindLabel.test(text.toLowerCase()))
  const { metadata } = resource
  if (typeof metadata !== 'object' || metadata === null) return found
  const errors = new FieldErrors()
  // The name and namespace are optional, but must be valid if set.
  const { namespace } = metadata as ObjectMeta
  if (namespace) mustBeLabel(errors, 'metadata.namespace', namespace)
  const object = { metadata: { name: 'unnamed', ...metadata } } as UnknownObject
  validateObjectMeta(errors, { group: '', resource: '', typeId: 'custom' }, object, undefined)
  return [...found, ...errors.list.map((problem) => ({ ...problem, path: below(path, problem.path) }))]
}
