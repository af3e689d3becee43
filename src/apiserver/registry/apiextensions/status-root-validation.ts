import { wasEmptied } from '../../../api/codec/emptied.js'
import type { FieldError } from '../../../api/status.js'
import type { JSONSchemaProps } from '../../../api/types/apiextensions-v1.js'

/**
 * Keywords that constrain the whole object, and so would be lost when the status is validated separately. Only the first match is reported,
 * so the order follows upstream's.
 */
const notAtRoot = [
  'id',
  '$schema',
  '$ref',
  'type',
  'nullable',
  'default',
  'enum',
  'maxProperties',
  'minProperties',
  'allOf',
  'oneOf',
  'anyOf',
  'not',
  'additionalProperties',
  'patternProperties',
  'dependencies',
  'additionalItems',
  'definitions',
  'x-kubernetes-embedded-resource',
  'x-kubernetes-int-or-string',
  'x-kubernetes-list-map-keys',
  'x-kubernetes-list-type',
  'x-kubernetes-map-type',
] as const satisfies readonly (keyof JSONSchemaProps)[]

const atRoot = [
  'Description',
  'Type',
  'Format',
  'Title',
  'Maximum',
  'ExclusiveMaximum',
  'Minimum',
  'ExclusiveMinimum',
  'MaxLength',
  'MinLength',
  'Pattern',
  'MaxItems',
  'MinItems',
  'UniqueItems',
  'MultipleOf',
  'Required',
  'Items',
  'Properties',
  'ExternalDocs',
  'Example',
  'XPreserveUnknownFields',
  'XValidations',
]

/** Validates the root schema of a CRD that has the status subresource. */
export function validateStatusRoot(schema: JSONSchemaProps, path: string): FieldError[] {
  const word = notAtRoot.find((each) => (each === 'type' ? schema.type && schema.type !== 'object' : isSet(schema, each)))
  if (word === undefined) return []
  if (word === 'type') {
    const detail = 'only "object" is allowed as the type at the root of the schema if the status subresource is enabled'
    return [{ path: `${path}.type`, reason: 'FieldValueInvalid', value: schema.type, detail }]
  }
  const detail = `only [${atRoot.join(' ')}] fields are allowed at the root of the schema if the status subresource is enabled`
  return [{ path, reason: 'FieldValueInvalid', value: schema, detail }]
}

/** Decoding has dropped the zero values that count as unset. `additionalProperties: false` and an empty list count as set. */
function isSet(schema: JSONSchemaProps, word: keyof JSONSchemaProps): boolean {
  return (schema[word] ?? null) !== null || wasEmptied(schema, word)
}
