/** The checks for every node of a CRD schema, such as unsupported keywords and invalid list and map types. */
import { isUnsetOrEmpty } from '../../../api/codec/emptied.js'
import { append, repeatedIndexes } from '../../../api/lists.js'
import { checkedFormat } from '../../../api/structural/formats.js'
import { additionalOf, innerSchemas, itemsOf, propertiesOf } from '../../../api/structural/members.js'
import type { FieldError } from '../../../api/status.js'
import type { JSONSchemaProps } from '../../../api/types/apiextensions-v1.js'
import { validateRuleForm } from './rule-form-validation.js'

type Schema = JSONSchemaProps

const invalid = (path: string, value: unknown, detail: string): FieldError => ({ path, reason: 'FieldValueInvalid', value, detail })
const required = (path: string, detail: string): FieldError => ({ path, reason: 'FieldValueRequired', detail })
const forbidden = (path: string, detail: string): FieldError => ({ path, reason: 'FieldValueForbidden', detail })
const unsupported = (path: string, value: unknown, supported: readonly string[]): FieldError => ({
  path,
  reason: 'FieldValueNotSupported',
  value,
  detail: `supported values: ${supported.map((known) => JSON.stringify(known)).join(', ')}`,
})

const types = ['array', 'boolean', 'integer', 'number', 'object', 'string']
/** The fields that every resource has. At the root, they cannot have defaults. */
const typeMembers = new Set(['apiVersion', 'kind', 'metadata'])

/** The position of a schema node. */
interface Place {
  readonly root: boolean
  /** If set, defaults are forbidden here, and this text ends the error message. */
  readonly noDefaults?: string
  /** Whether the node is inside a resource's apiVersion, kind or metadata. */
  readonly inMetadata?: boolean
  readonly invalidPaths?: Set<string>
}

/** Adds to `invalidPaths` the path of each node that has an error, or a descendant with one. */
export function validateSchema(schema: Schema, path: string, invalidPaths: Set<string>): FieldError[] {
  const nullable = schema.nullable ? [forbidden(`${path}.nullable`, 'nullable cannot be true at the root')] : []
  return [...nullable, ...validateSchemaNode(schema, path, { root: true, invalidPaths })]
}

function validateSchemaNode(schema: Schema, path: string, place: Place): FieldError[] {
  const errors = validateKeywords(schema, path, place)
  const { additionalProperties, properties } = schema
  if (additionalProperties !== undefined && properties && Object.keys(properties).length > 0 && additionalProperties !== true)
    errors.push(forbidden(`${path}.additionalProperties`, 'additionalProperties and properties are mutual exclusive'))
  for (const [child, at, below] of childrenOf(schema, path, place)) append(errors, validateSchemaNode(child, at, below))
  if (schema['x-kubernetes-preserve-unknown-fields'] === false)
    errors.push(invalid(`${path}.x-kubernetes-preserve-unknown-fields`, false, 'must be true or undefined'))
  const rules = validateRuleForms(schema, path)
  append(errors, [...validateMapType(schema, path), ...validateListType(schema, path), ...validateListMember(schema, path), ...rules])
  if (errors.length > 0) place.invalidPaths?.add(path)
  return errors
}

function validateRuleForms(schema: Schema, path: string): FieldError[] {
  const rules = schema['x-kubernetes-validations'] ?? []
  const structural = rules.some(({ fieldPath }) => fieldPath) && unsupportedKeyword(schema) === undefined ? schema : undefined
  return rules.flatMap((rule, i) => validateRuleForm(rule, structural, `${path}.x-kubernetes-validations[${i}]`))
}

const unserved = ['id', 'additionalItems', 'patternProperties', 'definitions', 'dependencies', '$ref'] as const

function validateKeywords(schema: Schema, path: string, { noDefaults, inMetadata }: Place): FieldError[] {
  const { type } = schema
  const errors = unserved
    .filter((word) => isSet(word, schema[word]))
    .map((word) => forbidden(`${path}.${word}`, `${word} is not supported`))
  if (noDefaults !== undefined && schema.default !== undefined && schema.default !== null)
    errors.push(forbidden(`${path}.default`, `must not be set ${noDefaults}`))
  if (type === 'null') errors.push(forbidden(`${path}.type`, 'type cannot be set to null, use nullable as an alternative'))
  if (type && !types.includes(type)) errors.push(unsupported(`${path}.type`, type, types))
  if (Array.isArray(schema.items)) errors.push(forbidden(`${path}.items`, 'items must be a schema object and not an array'))
  if (inMetadata && schema['x-kubernetes-embedded-resource'])
    errors.push(forbidden(`${path}.x-kubernetes-embedded-resource`, 'must not be used inside of resource meta'))
  if (schema.uniqueItems === true)
    errors.push(forbidden(`${path}.uniqueItems`, 'uniqueItems cannot be set to true since the runtime complexity becomes quadratic'))
  return errors
}

/** Returns the first keyword in the schema tree that prevents reading it as a structural schema. An empty one does not. */
export function unsupportedKeyword(schema: Schema): string | undefined {
  if (schema.$schema) return 'schema'
  if (schema['x-kubernetes-preserve-unknown-fields'] === false) return 'x-kubernetes-preserve-unknown-fields'
  const own = unserved.find((word) => (word === 'additionalItems' ? isSet(word, schema[word]) : hasContent(schema[word])))
  if (own ?? Array.isArray(schema.items)) return own ?? 'items'
  for (const [child] of childrenOf(schema, '', { root: false })) {
    const word = unsupportedKeyword(child)
    if (word !== undefined) return word
  }
  return undefined
}

/** These keywords count as set even if they are empty. */
const pointers: ReadonlySet<string> = new Set(['additionalItems', 'dependencies', '$ref'])
const isSet = (word: string, value: unknown) => (pointers.has(word) ? value !== undefined && value !== null : hasContent(value))
const hasContent = (value: unknown) => value !== '' && !isUnsetOrEmpty(value)

function childrenOf(schema: Schema, path: string, place: Place): [Schema, string, Place][] {
  const below: Place = { ...place, root: false }
  const isResource = place.root || schema['x-kubernetes-embedded-resource'] === true
  const additional = typeof schema.additionalProperties === 'object' ? additionalOf(schema) : undefined
  const items = itemsOf(schema)
  const children: [Schema, string, Place][] = propertiesOf(schema).map(([name, member]) => {
    const isTypeMember = isResource && typeMembers.has(name)
    const why = isTypeMember && place.root ? { noDefaults: `in top-level ${name}` } : {}
    return [member, `${path}.properties[${name}]`, isTypeMember ? { ...below, inMetadata: true, ...why } : below]
  })
  if (additional) {
    const why = place.inMetadata ? { noDefaults: 'inside additionalProperties applying to object metadata' } : {}
    children.push([additional, `${path}.additionalProperties`, { ...below, ...why }])
  }
  if (items) children.push([items, `${path}.items`, below])
  return [...children, ...conditionsIn(schema, path), ...foreignChildren(schema, path)].map(([child, at, place = below]) => [
    child,
    at,
    place,
  ])
}

/** Returns the subschemas of allOf, oneOf, anyOf and not, with their paths. */
export function conditionsIn(schema: Schema, path: string): [Schema, string][] {
  const lists = (['allOf', 'oneOf', 'anyOf'] as const).flatMap((word) =>
    (schema[word] ?? []).map((inner, i): [Schema, string] => [inner, `${path}.${word}[${i}]`]),
  )
  return schema.not ? [[schema.not, `${path}.not`], ...lists] : lists
}

/** Returns the subschemas under unsupported keywords, which are validated too. */
function foreignChildren({ definitions = {}, dependencies = {}, items }: Schema, path: string): [Schema, string][] {
  const dependent = Object.entries(dependencies).filter((each): each is [string, Schema] => each[1] !== null && !Array.isArray(each[1]))
  return [
    ...Object.entries(definitions as Record<string, Schema>).map(([name, inner]): [Schema, string] => [
      inner,
      `${path}.definitions[${name}]`,
    ]),
    ...dependent.map(([name, inner]): [Schema, string] => [inner, `${path}.dependencies[${name}]`]),
    ...(Array.isArray(items) ? (items as Schema[]) : []).map((inner, i): [Schema, string] => [inner, `${path}.items[${i}]`]),
  ]
}

function validateMapType({ type, 'x-kubernetes-map-type': mapType }: Schema, path: string): FieldError[] {
  if (mapType === undefined) return []
  const detail = 'must be object if x-kubernetes-map-type is specified'
  const misplaced = type ? invalid(`${path}.type`, type, detail) : required(`${path}.type`, detail)
  const known = ['atomic', 'granular']
  return [
    ...(type === 'object' ? [] : [misplaced]),
    ...(known.includes(mapType) ? [] : [unsupported(`${path}.x-kubernetes-map-type`, mapType, known)]),
  ]
}

const listTypes = ['atomic', 'set', 'map']

function validateListType(schema: Schema, path: string): FieldError[] {
  const { type } = schema
  const listType = schema['x-kubernetes-list-type']
  const keys = schema['x-kubernetes-list-map-keys'] ?? []
  const errors: FieldError[] = []
  if (listType !== undefined && type !== 'array') {
    const detail = 'must be array if x-kubernetes-list-type is specified'
    errors.push(type ? invalid(`${path}.type`, type, detail) : required(`${path}.type`, detail))
  } else if (listType === 'set') errors.push(...validateSetItem(itemsOf(schema), `${path}.items`))
  if (listType !== undefined && !listTypes.includes(listType))
    errors.push(unsupported(`${path}.x-kubernetes-list-type`, listType, listTypes))
  if (keys.length > 0 && listType !== 'map') {
    const detail = 'must be map if x-kubernetes-list-map-keys is non-empty'
    const at = `${path}.x-kubernetes-list-type`
    errors.push(listType === undefined ? required(at, detail) : invalid(at, listType, detail))
  }
  return listType === 'map' ? [...errors, ...validateMapList(schema, keys, path)] : errors
}

/** The items of a set must be atomic, because their whole value is their identity. */
function validateSetItem(items: Schema | undefined, path: string): FieldError[] {
  const detail = 'must be atomic as item of a list with x-kubernetes-list-type=set'
  const check = (word: 'x-kubernetes-list-type' | 'x-kubernetes-map-type', standard: string) => {
    const value = items?.[word]
    return (value ?? standard) === 'atomic' ? [] : [invalid(`${path}.${word}`, value, detail)]
  }
  if (items?.type === 'array') return check('x-kubernetes-list-type', 'atomic')
  return items?.type === 'object' ? check('x-kubernetes-map-type', 'granular') : []
}

function validateMapList(schema: Schema, keys: readonly string[], path: string): FieldError[] {
  const keysPath = `${path}.x-kubernetes-list-map-keys`
  const items = itemsOf(schema)
  const errors = keys.length === 0 ? [required(keysPath, 'must not be empty if x-kubernetes-list-type is map')] : []
  if (schema.items === undefined) return [...errors, required(`${path}.items`, 'must have a schema if x-kubernetes-list-type is map')]
  if (!items) return [...errors, invalid(`${path}.items`, schema.items, 'must only have a single schema if x-kubernetes-list-type is map')]
  if (items.type !== 'object')
    return [...errors, invalid(`${path}.items.type`, items.type ?? '', "must be object if parent array's x-kubernetes-list-type is map")]
  const repeated = repeatedIndexes(keys)
  for (const [i, key] of keys.entries()) {
    const member = (items.properties as Record<string, Schema> | undefined)?.[key]
    if (!member) errors.push(invalid(keysPath, keys, 'entries must all be names of item properties'))
    else if (member.type === 'array' || member.type === 'object')
      errors.push(
        invalid(
          `${path}.items.properties[${key}].type`,
          member.type,
          "must be a scalar type if parent array's x-kubernetes-list-type is map",
        ),
      )
    if (repeated.has(i)) errors.push(invalid(keysPath, keys, 'must not contain duplicate entries'))
  }
  return errors
}

/** Items of set and map lists cannot be nullable, and map keys must always have a value. */
function validateListMember(schema: Schema, path: string): FieldError[] {
  const listType = schema['x-kubernetes-list-type']
  const items = itemsOf(schema)
  if (!items || (listType !== 'set' && listType !== 'map')) return []
  const errors = items.nullable
    ? [forbidden(`${path}.items.nullable`, `cannot be nullable when x-kubernetes-list-type is ${listType}`)]
    : []
  if (listType === 'set') return errors
  const requiredKeys = new Set(items.required)
  for (const key of schema['x-kubernetes-list-map-keys'] ?? []) {
    const member = (items.properties as Record<string, Schema> | undefined)?.[key]
    const at = `${path}.items.properties[${key}]`
    const why = 'this property is in x-kubernetes-list-map-keys, so it'
    if (member && !requiredKeys.has(key) && member.default === undefined)
      errors.push(required(`${at}.default`, `${why} must have a default or be a required property`))
    if (member?.nullable) errors.push(forbidden(`${at}.nullable`, `${why} cannot be nullable`))
  }
  return errors
}

/** Returns the warnings about unrecognized formats, and about sets whose items are not scalars. */
export function schemaWarnings(roots: readonly Schema[]): string[] {
  const warnings: string[] = []
  const setItemTypes = new Set<string | undefined>()
  const visit = (schema: Schema): void => {
    if (schema.format && !checkedFormat(schema)) warnings.push(`unrecognized format ${JSON.stringify(schema.format)}`)
    if (schema['x-kubernetes-list-type'] === 'set') setItemTypes.add(itemsOf(schema)?.type)
    innerSchemas(schema).forEach(visit)
  }
  roots.forEach(visit)
  for (const type of ['array', 'object']) {
    if (setItemTypes.has(type))
      warnings.push(`x-kubernetes-list-type: set for items of type "${type}" is not supported by server-side apply or CEL validation rules`)
  }
  return warnings
}
