/** Tests the validation rules of apiextensions.k8s.io/v1 CRDs one at a time. */
import { describe, expect, it } from 'vitest'
import type { CustomResourceDefinition, JSONSchemaProps } from '../../../api/types/apiextensions-v1.js'
import { allAtOnce } from '../../../base/steps.js'
import { customResourceDefinitionStrategy } from './custom-resource-definition.js'
import { validateCustomResourceDefinition } from './definition-validation.js'

type Spec = CustomResourceDefinition['spec']
type Version = Spec['versions'][number]

const schemaOf = (spec: JSONSchemaProps): JSONSchemaProps => ({ type: 'object', properties: { spec } })
const plain = schemaOf({ type: 'object', properties: { size: { type: 'integer' }, tags: { type: 'object' } } })
const ruled: JSONSchemaProps = { type: 'string', 'x-kubernetes-validations': [{ rule: 'true' }] }

function definition(version: Partial<Version> = {}, spec: Partial<Spec> = {}): CustomResourceDefinition {
  const names = { plural: 'widgets', singular: 'widget', kind: 'Widget', listKind: 'WidgetList' }
  const only = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: plain }, ...version }
  const status = { storedVersions: ['v1'] } as unknown as NonNullable<CustomResourceDefinition['status']>
  const whole = { group: 'example.com', scope: 'Namespaced', names, versions: [only], ...spec }
  return { metadata: { name: `widgets.${whole.group}` }, spec: whole, status }
}

const causes = (made: CustomResourceDefinition, old?: CustomResourceDefinition) =>
  allAtOnce(validateCustomResourceDefinition(made, old)).map(({ reason, path }) => `${reason.replace('FieldValue', '')} ${path}`)

describe('a CRD is rejected', () => {
  const scale = { specReplicasPath: '.spec.size', statusReplicasPath: '.size' }
  const set = (items: JSONSchemaProps) => schemaOf({ type: 'array', 'x-kubernetes-list-type': 'set', items })
  it.each<[string, CustomResourceDefinition, string[]]>([
    ['never, when it is right', definition(), []],
    [
      'for words that are there and say nothing',
      definition({ schema: { openAPIV3Schema: schemaOf({ type: 'object', $ref: '', additionalItems: false }) } }),
      ['additionalItems', '$ref'].map((word) => `Forbidden spec.validation.openAPIV3Schema.properties[spec].${word}`),
    ],
    [
      'for an empty $ref, in addition to its structural errors',
      definition({ schema: { openAPIV3Schema: schemaOf({ $ref: '' }) } }),
      ['Required spec.validation.openAPIV3Schema.properties[spec].type', 'Forbidden spec.validation.openAPIV3Schema.properties[spec].$ref'],
    ],
    [
      'only for preserve-unknown-fields: false, which prevents the structural checks',
      definition({ schema: { openAPIV3Schema: schemaOf({ 'x-kubernetes-preserve-unknown-fields': false }) } }),
      ['Invalid spec.validation.openAPIV3Schema.properties[spec].x-kubernetes-preserve-unknown-fields'],
    ],
    [
      'for what stands below a word that it may not have',
      definition({ schema: { openAPIV3Schema: { type: 'object', definitions: { a: { type: 'text' } } } } }),
      ['Forbidden spec.validation.openAPIV3Schema.definitions', 'NotSupported spec.validation.openAPIV3Schema.definitions[a].type'],
    ],
    [
      'for a rule without an expression, also in a condition',
      definition({ schema: { openAPIV3Schema: schemaOf({ type: 'object', not: { 'x-kubernetes-validations': [{ rule: ' ' }] } }) } }),
      [
        'Forbidden spec.validation.openAPIV3Schema.properties[spec].not.x-kubernetes-validations',
        'Required spec.validation.openAPIV3Schema.properties[spec].not.x-kubernetes-validations[0].rule',
      ],
    ],
    [
      'for a prefix that is not its name',
      { ...definition(), metadata: { name: 'widgets.example.com', generateName: 'w' } },
      ['Invalid metadata.generateName'],
    ],
    [
      'for a warning about a version that is not deprecated',
      definition({ deprecationWarning: 'gone soon' }),
      ['Invalid spec.versions[0].deprecationWarning'],
    ],
    [
      'for a version that is there twice, and is not stored the second time',
      definition({}, { versions: [1, 2].map(() => ({ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: plain } })) }),
      ['Invalid spec.versions', 'Invalid spec.versions', 'Invalid status.storedVersions'],
    ],
    [
      'for a column without a path from the root',
      definition({ additionalPrinterColumns: [{ name: 'a', type: 'string', jsonPath: 'x' }] }),
      ['Invalid spec.additionalPrinterColumns[0].JSONPath'],
    ],
    [
      'for replicas that are told of outside status',
      definition({ subresources: { scale } }),
      ['Invalid spec.subresources.scale.statusReplicasPath'],
    ],
    [
      'for a field to select by that is no scalar',
      definition({ selectableFields: [{ jsonPath: '.spec.tags' }] }),
      ['Invalid spec.selectableFields[0].jsonPath'],
    ],
    [
      'for a field to select by that is not there',
      definition({ selectableFields: [{ jsonPath: '.spec.colour' }] }),
      ['Invalid spec.selectableFields[0].jsonPath'],
    ],
    [
      'for a field that is given twice',
      definition({ selectableFields: [{ jsonPath: '.spec.size' }, { jsonPath: '.spec.size' }] }),
      ['Duplicate spec.selectableFields[1].jsonPath'],
    ],
    [
      'for a set whose items have owners of their parts',
      definition({ schema: { openAPIV3Schema: set({ type: 'object' }) } }),
      ['Invalid spec.validation.openAPIV3Schema.properties[spec].items.x-kubernetes-map-type'],
    ],
    [
      'for conditions on the whole object where status is apart',
      definition({ subresources: { status: {} }, schema: { openAPIV3Schema: { ...plain, maxProperties: 5 } } }),
      ['Invalid spec.validation.openAPIV3Schema'],
    ],
    [
      'for additionalProperties: false at the root, also as a restriction of the status',
      definition({ subresources: { status: {} }, schema: { openAPIV3Schema: { type: 'object', additionalProperties: false } } }),
      ['Invalid spec.validation.openAPIV3Schema', 'Forbidden spec.validation.openAPIV3Schema.additionalProperties'],
    ],
    [
      'for an unsupported keyword, but not for a fieldPath that it makes unresolvable',
      definition({ schema: { openAPIV3Schema: { id: 'a', 'x-kubernetes-validations': [{ rule: 'true', fieldPath: '.a' }] } } }),
      ['Forbidden spec.validation.openAPIV3Schema.id'],
    ],
    [
      'for a rule that does not compile, in addition to an error of its parent',
      definition({
        schema: {
          openAPIV3Schema: schemaOf({ ...plain, additionalProperties: { ...ruled, 'x-kubernetes-validations': [{ rule: '1' }] } }),
        },
      }),
      [
        'Forbidden spec.validation.openAPIV3Schema.properties[spec].additionalProperties',
        'Invalid spec.validation.openAPIV3Schema.properties[spec].additionalProperties.x-kubernetes-validations[0].rule',
      ],
    ],
    [
      'never for additionalProperties: false in the int-or-string form of anyOf',
      definition({
        schema: {
          openAPIV3Schema: schemaOf({ type: 'integer', anyOf: [{ type: 'integer' }, { type: 'string', additionalProperties: false }] }),
        },
      }),
      [],
    ],
    [
      'for a selectable field without a path, even if the schema is missing',
      definition({ schema: {}, selectableFields: [{ jsonPath: '' }] }),
      ['Required spec.versions[0].schema.openAPIV3Schema', 'Required spec.selectableFields[0].jsonPath'],
    ],
    [
      'for a null dependency',
      definition({ schema: { openAPIV3Schema: { type: 'object', dependencies: { a: null as never } } } }),
      ['Forbidden spec.validation.openAPIV3Schema.dependencies'],
    ],
    [
      'for a webhook that is reached in two ways',
      definition({}, { conversion: { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v1'], clientConfig: {} } } }),
      ['Required spec.conversion.webhookClientConfig'],
    ],
    [
      'for a group of the community without approval',
      definition({}, { group: 'x.k8s.io' }),
      ['Required metadata.annotations[api-approved.kubernetes.io]'],
    ],
  ])('%s', (_, made, wanted) => expect(causes(made)).toEqual(wanted))

  describe('for a default', () => {
    const embedded = { type: 'object', 'x-kubernetes-embedded-resource': true } as JSONSchemaProps
    const free: JSONSchemaProps = { ...embedded, 'x-kubernetes-preserve-unknown-fields': true }
    const member = (schema: JSONSchemaProps) => definition({ schema: { openAPIV3Schema: schemaOf(schema) } })
    const at = 'spec.validation.openAPIV3Schema.properties[spec]'
    const pod = { apiVersion: 'v1', kind: 'Pod' }
    it.each<[string, JSONSchemaProps, string[]]>([
      ['never, when it is a sound resource', { ...free, default: { ...pod, metadata: { name: 'a', unknown: 1 } } }, []],
      ['that is a resource without a kind', { ...free, default: { apiVersion: 'v1' } }, [`Required ${at}.default.kind`]],
      ['whose metadata cannot be read', { ...free, default: { ...pod, metadata: { name: 5 } } }, [`Invalid ${at}.default.metadata`]],
      [
        'whose metadata is wrong',
        { ...free, default: { ...pod, metadata: { namespace: 'A' } } },
        [`Invalid ${at}.default.metadata.namespace`],
      ],
      [
        'with such a resource in it',
        { type: 'object', properties: { of: free }, default: { of: { apiVersion: 'v1' } } },
        [`Required ${at}.default.of.kind`],
      ],
      [
        'with members that nobody knows and others of the wrong type',
        { type: 'object', properties: { a: { type: 'array', items: { type: 'string' } } }, default: { a: [1], b: 1 } },
        [`Invalid ${at}.default`, `TypeInvalid ${at}.default.a[0]`],
      ],
      [
        'that is a list, whose resources and other items are told of in two ways',
        { type: 'array', items: { type: 'string' }, default: [1] },
        [`TypeInvalid ${at}.default.[0]`],
      ],
      ['that is a list of resources', { type: 'array', items: free, default: [{ apiVersion: 'v1' }] }, [`Required ${at}.default[0].kind`]],
      [
        'that rules cannot look at',
        { 'x-kubernetes-preserve-unknown-fields': true, default: 1, 'x-kubernetes-validations': [{ rule: 'true' }] },
        [`Invalid ${at}.default`],
      ],
      [
        'within metadata that would make them wrong',
        { ...embedded, properties: { metadata: { type: 'object', properties: { name: { type: 'string', default: 'a/b' } } } } },
        [`Invalid ${at}.properties[metadata].properties[name].default`],
      ],
    ])('%s', (_, schema, wanted) => expect(causes(member(schema))).toEqual(wanted))
  })

  it('never for a transition rule in an atomic map, whose fields correlate by name', () => {
    const size: JSONSchemaProps = { type: 'integer', 'x-kubernetes-validations': [{ rule: 'self >= oldSelf' }] }
    const schema = schemaOf({ type: 'object', 'x-kubernetes-map-type': 'atomic', properties: { size } })
    expect(causes(definition({ schema: { openAPIV3Schema: schema } }))).toEqual([])
  })

  it.each<[string, JSONSchemaProps]>([
    ['items', { type: 'string', items: ruled }],
    ['properties[a]', { 'x-kubernetes-preserve-unknown-fields': true, properties: { a: ruled } }],
  ])('for a rule in %s that the type of an enclosing rule does not reach', (child, spec) => {
    expect(causes(definition({ schema: { openAPIV3Schema: schemaOf(spec) } }))).toEqual([])
    const enclosing = { ...schemaOf(spec), 'x-kubernetes-validations': [{ rule: 'true' }] }
    expect(causes(definition({ schema: { openAPIV3Schema: enclosing } }))).toEqual([
      `InternalError spec.validation.openAPIV3Schema.properties[spec].${child}.x-kubernetes-validations`,
    ])
  })

  it('for a rule with an invalid constant conversion', () => {
    const schema = schemaOf({ type: 'integer', 'x-kubernetes-validations': [{ rule: 'self > int("a")' }] })
    expect(causes(definition({ schema: { openAPIV3Schema: schema } }))).toEqual([
      'Invalid spec.validation.openAPIV3Schema.properties[spec].x-kubernetes-validations[0].rule',
    ])
  })
})

describe('an update', () => {
  it('cannot change the group or plural name, nor the scope or kind once established', () => {
    const old = definition()
    const other = definition({}, { scope: 'Cluster', names: { ...old.spec.names, kind: 'Gadget' } })
    expect(causes(other, old)).toEqual([])
    const established = [{ type: 'Established', status: 'True' }]
    const served = { ...old, status: { ...old.status, conditions: established } } as unknown as CustomResourceDefinition
    expect(causes(other, served)).toEqual(['Invalid spec.scope', 'Invalid spec.names.kind'])
  })

  it('can keep an invalid schema that an earlier release accepted', () => {
    const loose = { openAPIV3Schema: schemaOf({ type: 'array', 'x-kubernetes-list-type': 'set', items: { type: 'object' } }) }
    expect(causes(definition({ schema: loose, additionalPrinterColumns: [] }), definition({ schema: loose }))).toEqual([])
  })

  it('cannot enable the status subresource while the root schema restricts the whole object', () => {
    const schema = { openAPIV3Schema: { ...plain, maxProperties: 5 } }
    expect(causes(definition({ schema, subresources: { status: {} } }), definition({ schema }))).toEqual([
      'Invalid spec.validation.openAPIV3Schema',
    ])
  })

  it('cannot add an unusable caBundle once the CRD is established', () => {
    const withBundle = (caBundle: string, status = 'True') => {
      const clientConfig = { url: 'https://webhook.invalid', caBundle }
      const made = definition({}, { conversion: { strategy: 'Webhook', webhook: { conversionReviewVersions: ['v1'], clientConfig } } })
      return { ...made, status: { ...made.status, conditions: [{ type: 'Established', status }] } } as CustomResourceDefinition
    }
    expect(causes(withBundle('YQ=='), withBundle(''))).toEqual(['Invalid spec.conversion.webhookClientConfig.caBundle'])
    expect(causes(withBundle('YQ=='), withBundle('Cg=='))).toEqual([])
    expect(causes(withBundle('YQ=='), withBundle('', 'False'))).toEqual([])
  })

  it('warns only about a newly added set of objects', () => {
    const items: JSONSchemaProps = { type: 'object', 'x-kubernetes-map-type': 'atomic' }
    const set = definition({ schema: { openAPIV3Schema: schemaOf({ type: 'array', 'x-kubernetes-list-type': 'set', items }) } })
    expect(customResourceDefinitionStrategy.warnings?.(set, definition())).toEqual([expect.stringContaining('items of type "object"')])
    expect(customResourceDefinitionStrategy.warnings?.(set, set)).toEqual([])
  })

  it('warns only about newly added unrecognized formats', () => {
    const odd = definition({ schema: { openAPIV3Schema: schemaOf({ type: 'string', format: 'int64' }) } })
    expect(customResourceDefinitionStrategy.warnings?.(odd, undefined)).toEqual(['unrecognized format "int64"'])
    expect(customResourceDefinitionStrategy.warnings?.(odd, odd)).toEqual([])
  })
})

describe('the conditions at the root of a schema', () => {
  const at = 'spec.validation.openAPIV3Schema'
  const withRoot = (root: JSONSchemaProps) => definition({ schema: { openAPIV3Schema: { ...plain, ...root } } })
  const restricting = (name: string) => ({ anyOf: [{ properties: { spec: { not: { properties: { [name]: { minimum: 1 } } } } } }] })

  it('can restrict only declared fields and items', () => {
    expect(causes(withRoot(restricting('size')))).toEqual([])
    expect(causes(withRoot(restricting('constructor')))).toEqual([`Required ${at}.properties[spec].properties[constructor]`])
    expect(causes(withRoot({ not: { items: {} } }))).toEqual([`Required ${at}.items`])
  })

  it('can stay as an earlier release stored them, and new rules are still compiled', () => {
    const stored = withRoot(restricting('other'))
    expect(causes(stored, stored)).toEqual([])
    const broken = withRoot({ ...restricting('other'), 'x-kubernetes-validations': [{ rule: 'self.missing' }] })
    expect(causes(broken, stored)).toEqual([`Invalid ${at}.x-kubernetes-validations[0].rule`])
  })
})

it('reports a missing stored version once, at its last index', () => {
  const made = definition()
  Object.assign(made, { status: { storedVersions: ['v0', 'v1', 'v0'] } })
  expect(causes(made, made)).toEqual(['Invalid status.storedVersions[2]'])
})

it('allows additionalProperties in a condition only if it is false', () => {
  const made = (additionalProperties: boolean) =>
    definition({ schema: { openAPIV3Schema: schemaOf({ type: 'object', anyOf: [{ additionalProperties }] }) } })
  expect(causes(made(false))).toEqual([])
  expect(causes(made(true))).toEqual(['Forbidden spec.validation.openAPIV3Schema.properties[spec].anyOf[0].additionalProperties'])
})

it('takes the status subresource from the first of two versions with the same name', () => {
  const version = { name: 'v1', served: true, storage: false }
  const withStatus = { ...version, storage: true, subresources: { status: {} }, schema: { openAPIV3Schema: plain } }
  const withChoice = { ...version, schema: { openAPIV3Schema: { ...plain, anyOf: [{ required: ['spec'] }] } } }
  const inSchemas = (...versions: Version[]) => causes(definition({}, { versions })).filter((cause) => cause.includes('schema'))
  expect(inSchemas(withChoice, withStatus)).toEqual([])
  expect(inSchemas(withStatus, withChoice)).toEqual(['Invalid spec.versions[1].schema.openAPIV3Schema'])
})

it('lets a large write pause after each walk of a schema', () => {
  expect([...validateCustomResourceDefinition(definition(), undefined)]).toHaveLength(5)
})
