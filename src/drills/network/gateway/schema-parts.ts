/** Shorthands for JSON schemas, and the types that the kinds of the Gateway API share. */
import type { JSONSchemaProps } from '../../../api/types/apiextensions-v1.js'

export type Schema = JSONSchemaProps
type Fields = Readonly<Record<string, Schema>>
/** A CEL expression, and the message for a value that violates it. */
export type Rule = readonly [rule: string, message: string]

export const gatewayGroup = 'gateway.networking.k8s.io'

export const object = (properties: Fields, ...required: string[]): Schema => ({ type: 'object', properties, required })
export const list = (items: Schema, maxItems: number, minItems = 0): Schema => ({ type: 'array', items, maxItems, minItems })
export const set = (items: Schema, maxItems: number): Schema => ({ ...list(items, maxItems), 'x-kubernetes-list-type': 'set' })
export const keyedBy = (key: string, items: Schema): Schema => ({
  ...items,
  'x-kubernetes-list-type': 'map',
  'x-kubernetes-list-map-keys': [key],
})
export const text = (maxLength: number, pattern?: string): Schema => ({
  type: 'string',
  minLength: 1,
  maxLength,
  ...(pattern ? { pattern } : {}),
})
export const orEmpty = (schema: Schema): Schema => ({ ...schema, minLength: 0 })
export const integer = (minimum: number, maximum = 2 ** 31 - 1): Schema => ({ type: 'integer', minimum, maximum })
export const choice = (...values: string[]): Schema => ({ type: 'string', enum: values })
export const withDefault = (value: NonNullable<Schema['default']>, schema: Schema): Schema => ({ ...schema, default: value })
/** Returns a choice whose default is its first value. */
export const mode = (first: string, ...others: string[]): Schema => withDefault(first, choice(first, ...others))
/** Adds the text that `kubectl explain` shows. */
export const described = (description: string, schema: Schema): Schema => ({ ...schema, description })
export const withRules = (schema: Schema, ...rules: Rule[]): Schema => ({
  ...schema,
  'x-kubernetes-validations': rules.map(([rule, message]) => ({ rule, message })),
})

/** Returns the CEL condition that `a` and `b` agree on an optional field. `a.?x == b.?x` has no bound on its estimated cost. */
export const sameField = (name: string): string => `(has(a.${name}) ? has(b.${name}) && a.${name} == b.${name} : !has(b.${name}))`

const dnsLabel = '[a-z0-9]([-a-z0-9]*[a-z0-9])?'
export const dnsName = `${dnsLabel}(\\.${dnsLabel})*`

export const anyText: Schema = { type: 'string' }
export const port = integer(1, 65_535)
export const subdomain = text(253, `^${dnsName}$`)
export const hostname = text(253, `^(\\*\\.)?${dnsName}$`)
export const group = orEmpty(text(253, `^$|^${dnsName}$`))
export const kind = text(63, '^[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?$')
export const namespace = text(63, `^${dnsLabel}$`)

/** Returns a reference that must state its group and kind. */
export const typedReference = (fields: Fields = {}): Schema => object({ group, kind, name: text(253), ...fields }, 'group', 'kind', 'name')

/** Returns a reference with a default group and kind. */
export function reference(defaultGroup: string, defaultKind: string, fields: Fields = {}): Schema {
  return object(
    { group: withDefault(defaultGroup, group), kind: withDefault(defaultKind, kind), name: text(253), namespace, ...fields },
    'name',
  )
}
