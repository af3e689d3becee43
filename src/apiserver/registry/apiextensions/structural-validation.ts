/**
 * Checks that a schema is structural (KEP-1082). Types must be declared outside allOf, anyOf, oneOf and not, which can hold only value
 * validations.
 */
import { append } from '../../../api/lists.js'
import { patternOf } from '../../../api/cel/patterns.js'
import { wasEmptied } from '../../../api/codec/emptied.js'
import { sameJson } from '../../../api/same-json.js'
import type { FieldError } from '../../../api/status.js'
import { additionalOf, itemsOf, propertiesOf } from '../../../api/structural/members.js'
import type { JSONSchemaProps } from '../../../api/types/apiextensions-v1.js'

type Schema = JSONSchemaProps
type Level = 'root' | 'field' | 'item'

const invalid = (path: string, value: unknown, detail: string): FieldError => ({ path, reason: 'FieldValueInvalid', value, detail })
const required = (path: string, detail: string): FieldError => ({ path, reason: 'FieldValueRequired', detail })
const forbidden = (path: string, detail: string): FieldError => ({ path, reason: 'FieldValueForbidden', detail })

export function validateStructural(schema: Schema, path: string): FieldError[] {
  return validateShape(schema, 'root', path)
}

/** Checks that the root's allOf, anyOf, oneOf and not restrict only declared fields. Kubernetes does not check those of other levels. */
export function validateCompleteness(root: Schema, path: string): FieldError[] {
  function ofBranches(condition: Schema, at: string, declared: Schema, declaredAt: string): FieldError[] {
    const errors = (['anyOf', 'allOf', 'oneOf'] as const).flatMap((word) =>
      (condition[word] ?? []).flatMap((branch, i) => ofCondition(branch, `${at}.${word}[${i}]`, declared, declaredAt)),
    )
    if (condition.not) append(errors, ofCondition(condition.not, `${at}.not`, declared, declaredAt))
    return errors
  }
  function ofCondition(condition: Schema, at: string, declared: Schema | undefined, declaredAt: string): FieldError[] {
    if (!declared) return [required(declaredAt, `because it is defined in ${at}`)]
    const errors = ofBranches(condition, at, declared, declaredAt)
    const items = itemsOf(condition)
    if (items) append(errors, ofCondition(items, `${at}.items`, itemsOf(declared), `${declaredAt}.items`))
    for (const [name, member] of propertiesOf(condition)) {
      const field = declared.properties && Object.hasOwn(declared.properties, name) ? declared.properties[name] : undefined
      append(errors, ofCondition(member, `${at}.properties[${name}]`, field, `${declaredAt}.properties[${name}]`))
    }
    return errors
  }
  return ofBranches(root, path, root, path)
}

/** Returns the schemas of items, properties and additionalProperties, with their paths. */
function children(schema: Schema, path: string): [Schema, Level, string][] {
  const items = itemsOf(schema)
  const additional = typeof schema.additionalProperties === 'object' ? additionalOf(schema) : undefined
  return [
    ...(items ? [[items, 'item', `${path}.items`] as [Schema, Level, string]] : []),
    ...propertiesOf(schema).map(([name, member]): [Schema, Level, string] => [member, 'field', `${path}.properties[${name}]`]),
    ...(additional ? [[additional, 'field', `${path}.additionalProperties`] as [Schema, Level, string]] : []),
  ]
}

function validateShape(schema: Schema, level: Level, path: string): FieldError[] {
  const { type, properties } = schema
  const isEmbedded = schema['x-kubernetes-embedded-resource'] === true
  const isFree = schema['x-kubernetes-preserve-unknown-fields'] === true
  const isIntOrString = schema['x-kubernetes-int-or-string'] === true
  const errors = children(schema, path).flatMap((child) => validateShape(...child))
  if (type === 'array' && schema.items === undefined) errors.push(required(`${path}.items`, 'must be specified'))
  if (level === 'root' && schema.additionalProperties !== undefined)
    errors.push(forbidden(`${path}.additionalProperties`, 'must not be used at the root'))
  const mustBeFalse = (word: string) => invalid(`${path}.${word}`, true, 'must be false if x-kubernetes-int-or-string is true')
  if (isIntOrString && isFree) errors.push(mustBeFalse('x-kubernetes-preserve-unknown-fields'))
  if (isIntOrString && isEmbedded) errors.push(mustBeFalse('x-kubernetes-embedded-resource'))
  if (isEmbedded && !isFree && Object.keys(properties ?? {}).length === 0) {
    const detail = 'must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields'
    errors.push(required(`${path}.properties`, detail))
  }
  append(errors, [...validateType(schema, level, path), ...conditionsOf(schema, path, intOrStringKeyword(schema))])
  if (isEmbedded && schema.additionalProperties !== undefined)
    errors.push(forbidden(`${path}.additionalProperties`, 'must not be used if x-kubernetes-embedded-resource is set'))
  return level === 'root' || isEmbedded ? [...errors, ...validateTypeMember(schema, level, path)] : errors
}

const nameless: Readonly<Record<Level, string>> = {
  root: 'at the root',
  item: 'for specified array items',
  field: 'for specified object fields',
}

function validateType(schema: Schema, level: Level, path: string): FieldError[] {
  const { type } = schema
  const at = `${path}.type`
  const isTypeless = schema['x-kubernetes-int-or-string'] === true || schema['x-kubernetes-preserve-unknown-fields'] === true
  const errors: FieldError[] = []
  if (schema['x-kubernetes-embedded-resource'] && type !== 'object') {
    const detail = 'must be object if x-kubernetes-embedded-resource is true'
    errors.push(type ? invalid(at, type, detail) : required(at, detail))
  } else if (!type && !isTypeless) errors.push(required(at, `must not be empty ${nameless[level]}`))
  if (level === 'root' && type && type !== 'object') errors.push(invalid(at, type, 'must be object at the root'))
  return errors
}

/** The keywords of the root's metadata that have their own rules. */
const validatedElsewhere = new Set(['properties', 'type', 'default', '$ref', 'dependencies'])

/** Checks the types of apiVersion, kind and metadata. In the root's metadata, a schema can restrict only name and generateName. */
function validateTypeMember({ properties = {} }: Schema, level: Level, path: string): FieldError[] {
  const members = properties as Readonly<Record<string, Schema | undefined>>
  const errors = (
    [
      ['kind', 'string'],
      ['apiVersion', 'string'],
      ['metadata', 'object'],
    ] as const
  ).flatMap(([name, type]): FieldError[] => {
    const member = members[name]
    return !member || member.type === type ? [] : [invalid(`${path}.properties[${name}].type`, member.type ?? '', `must be ${type}`)]
  })
  if (level !== 'root' || !members.metadata) return errors
  const narrows = Object.keys(members.metadata.properties ?? {}).every((name) => name === 'name' || name === 'generateName')
  if (!narrows || hasEmptyList(members.metadata) || Object.keys(members.metadata).some((word) => !validatedElsewhere.has(word)))
    errors.push(
      forbidden(
        `${path}.properties[metadata]`,
        'must not specify anything other than name and generateName, but metadata is implicitly specified',
      ),
    )
  return errors
}

/** Where a schema must be otherwise empty, Kubernetes counts these lists even if they have no items. */
function hasEmptyList(schema: Schema): boolean {
  return ['required', 'x-kubernetes-list-map-keys', 'x-kubernetes-validations'].some((word) => wasEmptied(schema, word))
}

/** Ignores the keywords that have no effect in a branch. */
function isIntegerOrString(branches: readonly Schema[] = []): boolean {
  if (branches.some((branch) => hasEmptyList(branch) || wasEmptied(branch, 'properties'))) return false
  const effective = branches.map(({ $ref: _, dependencies: __, additionalProperties, ...rest }) =>
    additionalProperties ? { ...rest, additionalProperties } : rest,
  )
  return sameJson(effective, [{ type: 'integer' }, { type: 'string' }])
}

/** Detects the two allowed ways to express an int-or-string in plain OpenAPI. */
function intOrStringKeyword({ anyOf, allOf }: Schema): 'anyOf' | 'allOf' | undefined {
  if (isIntegerOrString(anyOf)) return 'anyOf'
  return isIntegerOrString(allOf?.[0]?.anyOf) ? 'allOf' : undefined
}

/** Checks a schema's allOf, anyOf, oneOf, not and pattern. `allowed` names the keyword that holds the int-or-string types. */
function conditionsOf(schema: Schema, path: string, allowed?: 'anyOf' | 'allOf'): FieldError[] {
  const errors = (['anyOf', 'allOf', 'oneOf'] as const).flatMap((word) =>
    word === 'anyOf' && allowed === 'anyOf'
      ? []
      : (schema[word] ?? []).flatMap((inner, i) =>
          validateCondition(inner, `${path}.${word}[${i}]`, word === 'allOf' && i === 0 && allowed === 'allOf' ? 'anyOf' : undefined),
        ),
  )
  if (schema.not) append(errors, validateCondition(schema.not, `${path}.not`))
  const pattern = schema.pattern ? patternOf(schema.pattern) : undefined
  if (typeof pattern === 'string')
    errors.push(invalid(`${path}.pattern`, schema.pattern, `must be a valid regular expression, but isn't: ${pattern}`))
  return errors
}

/** The keywords that are forbidden in value validations, each with the word that its error message uses. */
const shapeWords = {
  type: 'empty',
  additionalProperties: 'undefined',
  default: 'undefined',
  title: 'empty',
  description: 'empty',
  nullable: 'false',
  'x-kubernetes-preserve-unknown-fields': 'false',
  'x-kubernetes-embedded-resource': 'false',
  'x-kubernetes-int-or-string': 'false',
  'x-kubernetes-list-map-keys': 'empty',
  'x-kubernetes-list-type': 'undefined',
  'x-kubernetes-map-type': 'undefined',
  'x-kubernetes-validations': 'empty',
} as const satisfies Partial<Record<keyof Schema, string>>

function validateCondition(schema: Schema, path: string, allowed?: 'anyOf'): FieldError[] {
  const errors = conditionsOf(schema, path, allowed)
  const items = itemsOf(schema)
  if (items) append(errors, validateCondition(items, `${path}.items`))
  for (const [name, member] of propertiesOf(schema)) append(errors, validateCondition(member, `${path}.properties[${name}]`))
  for (const [word, wanted] of Object.entries(shapeWords) as [keyof typeof shapeWords, string][]) {
    const value: unknown = schema[word]
    // Kubernetes does not count this value as set.
    if (word === 'additionalProperties' && value === false) continue
    const isUnset = value === undefined || (wanted !== 'undefined' && (value === false || value === '' || sameJson(value, [])))
    if (!isUnset) errors.push(forbidden(`${path}.${word}`, `must be ${wanted} to be structural`))
  }
  if (schema.properties?.metadata) errors.push(forbidden(`${path}.properties[metadata]`, 'must not be specified in a nested context'))
  return errors
}
