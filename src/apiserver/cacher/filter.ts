import { badRequest } from '../../api/status.js'
import type { FieldRequirement } from '../../api/selectors/field.js'
import type { Selector } from '../../api/selectors/label.js'
import { type ShardSelector, shardHash } from '../../api/selectors/shard.js'
import { type Cell, type Layout, nameOfKey, peekObject } from './cell.js'

/** The namespace and selectors of a list or watch. */
export interface Scope {
  /** '' for all namespaces and for cluster-scoped resources. */
  readonly namespace: string
  readonly labels?: Selector
  readonly fields?: readonly FieldRequirement[]
}

/** A label or a selectable field. */
export interface Attribute {
  /** Differs for a label and a field with the same key. */
  readonly name: string
  readonly isLabel: boolean
  /** Returns undefined if the object does not have the label. */
  read(cell: Cell): string | undefined
}

export interface Equality {
  readonly attribute: Attribute
  readonly value: string
}

/** A compiled scope. */
export interface Filter {
  /** Only keys with this prefix can match. */
  readonly prefix: string
  /** Identifies the scope. Watchers with the same text share their frames. */
  readonly text: string
  /** Is undefined if every key under the prefix matches. */
  readonly matches: ((cell: Cell) => boolean) | undefined
  /** The values that every match has, by which an index can find the matches. */
  readonly equalities: readonly Equality[]
  /** The text of the shard selector, if there is one. */
  readonly shard?: string
}

/** A selector can have thousands of terms, and a few of them narrow a list enough. */
const labelEqualitiesMax = 4

/** Throws BadRequest for a field that is not selectable. */
export function compileFilter(layout: Layout, scope: Scope): Filter {
  const prefix = scope.namespace ? `${scope.namespace}/` : ''
  const { labels, fields = [] } = scope
  const tests: ((cell: Cell) => boolean)[] = []
  if (labels && !labels.empty) tests.push((cell) => labels.matches(cell.labels))
  const equalities: Equality[] = []
  for (const [field, values] of valuesByField(fields)) {
    const attribute = fieldAttribute(layout, field)
    const test = valueTest(values)
    tests.push((cell) => test(attribute.read(cell) as string))
    const [value] = values.required
    if (value !== undefined) equalities.push({ attribute, value })
  }
  equalities.push(...labelEqualities(labels))
  // As JSON, because a namespace or a field value may contain any separator.
  const text = JSON.stringify([prefix, labels?.text ?? '', fields.map(({ field, equal, value }) => [field, equal, value])])
  if (tests.length === 0) return { prefix, text, equalities, matches: undefined }
  const [first, second] = tests
  if (first && !second) return { prefix, text, equalities, matches: first }
  return { prefix, text, equalities, matches: (cell) => tests.every((test) => test(cell)) }
}

/** Returns a filter for the objects of `filter` that are in the shard. */
export function withinShard({ prefix, text, equalities, matches }: Filter, shard: ShardSelector): Filter {
  const hashOf = shard.field === 'object.metadata.uid' ? uidHash : namespaceHash
  return {
    prefix,
    text: `${text}${shard.text}`,
    equalities,
    matches: (cell) => (!matches || matches(cell)) && shard.includes(hashOf(cell)),
    shard: shard.text,
  }
}

/** The cell keeps the hash, so that the clients of all shards together parse an object only once. */
function uidHash(cell: Cell): bigint {
  const forms = (cell.forms ??= {})
  return (forms.uidHash ??= shardHash(peekObject(cell).metadata.uid ?? ''))
}

function namespaceHash({ key }: Cell): bigint {
  return shardHash(nameOfKey(key).namespace)
}

interface FieldValues {
  readonly required: Set<string>
  readonly denied: Set<string>
}

/** Groups the requirements so that an object is tested once per field, however long the selector is. */
function valuesByField(requirements: readonly FieldRequirement[]): Map<string, FieldValues> {
  const byField = new Map<string, FieldValues>()
  for (const { field, value, equal } of requirements) {
    let values = byField.get(field)
    if (!values) byField.set(field, (values = { required: new Set(), denied: new Set() }))
    values[equal ? 'required' : 'denied'].add(value)
  }
  return byField
}

function fieldAttribute(layout: Layout, field: string): Attribute {
  return { name: field, isLabel: false, read: fieldReader(layout, field) }
}

function fieldReader(layout: Layout, field: string): (cell: Cell) => string {
  if (field === 'metadata.name') return ({ key }) => nameOfKey(key).name
  if (field === 'metadata.namespace') return ({ key }) => nameOfKey(key).namespace
  const index = layout.fieldNames.indexOf(field)
  if (index < 0) throw badRequest(`field label not supported: ${field}`)
  return ({ fields }) => fields[index] as string
}

function labelEqualities(selector: Selector | undefined): Equality[] {
  const exact = selector?.requirements.filter(({ operator, values }) => operator === 'in' && values.length === 1) ?? []
  return exact.slice(0, labelEqualitiesMax).map(({ key, values }) => ({ attribute: labelAttribute(key), value: values[0] as string }))
}

function labelAttribute(key: string): Attribute {
  return { name: `label ${key}`, isLabel: true, read: ({ labels }) => (Object.hasOwn(labels, key) ? labels[key] : undefined) }
}

function valueTest({ required, denied }: FieldValues): (value: string) => boolean {
  const [only] = required
  if (only === undefined) return (value) => !denied.has(value)
  return required.size > 1 || denied.has(only) ? () => false : (value) => value === only
}
