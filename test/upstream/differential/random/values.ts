/** Generates a value for a schema. Most values are plausible for their field, and the rest are at or beyond a common limit. */
import { cloneJson } from '../../../../src/api/clone-json.js'
import type { JsonObject, JsonValue } from '../../../../src/api/object.js'
import { schedulingAnnotations } from '../../../../src/api/scheduling-annotations.js'
import type { Field, Scalar, Schema, StructSchema } from '../../../../src/api/schema/schema.js'
import type { Corpus } from './corpus.js'
import type { Dice } from './dice.js'

export interface Source {
  readonly dice: Dice
  readonly corpus: Corpus
}

const depthMax = 5
const names = ['a', 'b', 'c']
const oddStrings = ['', '', 'A', 'a b', 'a_b', 'a.b', '-a', '1', '*', '/a', '../a', 'a/b', 'example.com/a', 'a'.repeat(64), 'a'.repeat(254)]

/** The plausible strings for a field, by a pattern of its name. All addresses are reserved for documentation. */
const stringsByName: readonly (readonly [RegExp, readonly string[]])[] = [
  [/(^ip|IP|^address)(s|es)?$/, ['192.0.2.1', '192.0.2.2', '2001:db8::1']],
  [/cidrs?$|Ranges$|^except$/i, ['192.0.2.0/24', '192.0.2.0/28', '2001:db8::/64']],
  [/path$/i, ['/a', '/b', 'a']],
  [/^url$/, ['https://webhook.invalid/a']],
  [/expression$|^rule$/i, ['true', "'a'", '1 +']],
  [/^status$/, ['True', 'False', 'Unknown']],
  [/^(finalizers|signerName|controller|controllerName|managedBy|disableResizePreemption)$/, ['example.com/a', 'example.com/b']],
  [/^versions?$/, [...names, '1.2.3']],
  [/^apiVersion$/, ['v1', 'apps/v1']],
]
const keysByName: readonly (readonly [RegExp, readonly string[]])[] = [
  [
    /^(limits|requests|hard|used|capacity|allocatable|overhead|podFixed|max|min|default|defaultRequest|allocatedResources)$/,
    ['cpu', 'memory', 'storage', 'ephemeral-storage', 'hugepages-2Mi', 'example.com/a', 'pods'],
  ],
  [/^annotations$/, [...names, ...schedulingAnnotations]],
]

type Choices = readonly [plausible: readonly JsonValue[], odd: readonly JsonValue[]]
const integers: Choices = [
  [1, 1, 2, 3, 10, 80, 3600],
  [0, 0, -1, 101, 65536, 2 ** 31 - 1],
]
const anyJson: Choices = [
  [{ a: 'b' }, { apiVersion: 'v1', kind: 'Thing', metadata: { name: 'a' } }],
  [{}, 'a', 1, [1]],
]
const schemas: Choices = [[{ type: 'string' }, { type: 'object', properties: { a: { type: 'integer' } } }], [{}]]
const choicesByScalar: Readonly<Record<Exclude<Scalar, 'string'>, Choices>> = {
  int32: integers,
  int64: [integers[0], [...integers[1], 2 ** 31]],
  bool: [[true, false], [false]],
  float64: [
    [1, 2.5],
    [0, -1, 1000],
  ],
  bytes: [['YQ==', 'Yg=='], ['']],
  time: [['2020-01-02T03:04:05Z', '2021-01-02T03:04:05Z'], ['2020-01-02T03:04:05+02:00']],
  microTime: [['2020-01-02T03:04:05.000006Z', '2021-01-02T03:04:05.000000Z'], ['2020-01-02T03:04:05.000006+02:00']],
  quantity: [
    ['1', '2', '100m', '1Gi', '64Mi'],
    ['0', '-1', '0.5', '1e3', '1.5Gi', '0.0001', 3],
  ],
  intOrString: [
    [1, 80, '25%', 'http'],
    [0, -1, 65536, '0%', '101%', '', '1'],
  ],
  raw: anyJson,
  json: anyJson,
  any: anyJson,
  fields: [[{ 'f:metadata': { 'f:labels': { 'f:a': {} } } }], [{}]],
  items: [[['a']], [[]]],
  schemaOrArray: schemas,
  schemaOrBool: [[...schemas[0], true], [false]],
  schemaOrStrings: [[['a']], [{}]],
}

const byName = (table: typeof stringsByName, name: string): readonly string[] => table.find(([pattern]) => pattern.test(name))?.[1] ?? names

function scalarValue(dice: Dice, scalar: Scalar, field: Field): JsonValue {
  const [plausible, odd] = scalar === 'string' ? [field.enum ?? byName(stringsByName, field.name), oddStrings] : choicesByScalar[scalar]
  return cloneJson(dice.pick(dice.chance(0.2) ? odd : plausible))
}

export function mapKey(dice: Dice, field: Field): string {
  return dice.pick(dice.chance(0.1) ? oddStrings : byName(keysByName, field.name))
}

/** Returns a new value for `schema`, which is the type of `field` or of its elements. */
export function newValue(source: Source, schema: Schema, field: Field, depth = 0): JsonValue {
  const { dice } = source
  if (schema.kind === 'scalar') return scalarValue(dice, schema.scalar, field)
  if (schema.kind === 'struct') return newStruct(source, schema, depth + 1)
  const elements = Array.from({ length: dice.pick([0, 1, 1, 1, 1, 1, 2, 2]) }, () => newValue(source, schema.element, field, depth))
  return schema.kind === 'list' ? elements : Object.fromEntries(elements.map((element) => [mapKey(dice, field), element]))
}

function newStruct(source: Source, struct: StructSchema, depth: number): JsonObject {
  const optionalChance = depth > depthMax ? 0 : Math.min(0.5, 1.5 / struct.fields.length)
  const fields = struct.fields.filter(({ required }) => source.dice.chance(required ? 0.97 : optionalChance))
  return Object.fromEntries(fields.map((field) => [field.name, fieldValue(source, struct, field, depth)]))
}

/** Returns a value for a field, which is often one that kube-apiserver has accepted there. */
export function fieldValue(source: Source, struct: StructSchema, field: Field, depth = 0): JsonValue {
  const known = source.dice.chance(0.5) ? source.corpus.value(source.dice, struct, field.name) : undefined
  return known ?? newValue(source, field.schema, field, depth)
}
