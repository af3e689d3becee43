/**
 * Generates mutations of any application by general rules. The same objects and seed give the same list. The generator knows no schema,
 * so the API server rejects some mutations, and others do no harm. Callers try them in order.
 */
import { groupBy } from '../../api/lists.js'
import type { JsonValue, KubeObject } from '../../api/object.js'
import { isObject } from '../../api/patch/json.js'
import { type Random, seededRandom } from '../../base/random.js'
import { type Field, fieldsOf } from './fields.js'
import type { Mutation } from './mutation.js'
import { isAmount, pick, typo, wrongAmount, wrongNumber } from './wrong-values.js'

type Change = Pick<Mutation, 'type' | 'value' | 'from' | 'to'>
type Scalar = string | number | boolean

/** The number of wrong values that each rule draws for a field. */
const drawsPerRule = 2

/** Returns all mutations without repeats, in an order that spreads them over the objects and the sorts of fields. */
export function mutationsOf(objects: readonly KubeObject[], seed: number): Mutation[] {
  const random = seededRandom(seed)
  const othersOf = otherValues(objects)
  const weighted = objects.flatMap((object) => {
    const target = { kind: object.kind ?? '', name: object.metadata.name ?? '' }
    const sorts = [...groupBy(fieldsOf(object), ({ sort }) => sort).values()].map((fields) =>
      fields.flatMap((field) =>
        changesOf(random, object, field, othersOf(object, field)).map(
          (change): Mutation => ({ ...target, path: field.path, field: field.text, ...change }),
        ),
      ),
    )
    const groups = [...sorts, [{ ...target, type: 'delete', path: [], field: '' } satisfies Mutation]]
    // An object's share grows with the square root of its size, so that pod templates do not crowd out the small objects.
    const share = Math.sqrt(groups.flat().length) / groups.reduce((sum, group) => sum + weightOf(group), 0)
    return groups.flatMap((group) => group.map((mutation) => ({ mutation, weight: (share * weightOf(group)) / group.length })))
  })
  // Sorting by exponential variates samples by weight without replacement (Efraimidis and Spirakis).
  return weighted
    .map(({ mutation, weight }) => ({ mutation, rank: -Math.log(1 - random.next()) / weight }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ mutation }) => mutation)
}

/** Each sort of field weighs the same, unless it can only be removed. People mistype a value more often than they lose a whole block. */
function weightOf(group: readonly Mutation[]): number {
  return group.every(({ type }) => type === 'remove' || type === 'delete') ? 0.2 : 1
}

function changesOf(random: Random, object: KubeObject, field: Field, others: readonly Scalar[]): Change[] {
  const draw = <T>(rule: () => T): T[] => Array.from({ length: drawsPerRule }, rule)
  const value = plainValue(object, field)
  const stored = (wrong: Scalar): JsonValue => (isEncoded(object, field) ? btoa(`${wrong}`) : wrong)
  const replaced = (type: Mutation['type'], wrong: readonly Scalar[]): Change[] =>
    wrong.map((to) => ({ type, value: stored(to), from: `${value}`, to: `${to}` }))
  const changes: Change[] = [{ type: 'remove' }, ...renamed(random, field)]
  if (typeof value === 'boolean') changes.push(...replaced('flip', [!value]))
  else if (typeof value === 'string' && value.trim().includes('\n'))
    changes.push(...changedTokens(random, value).map((change) => ({ ...change, value: stored(change.value) })))
  else if (value !== undefined) {
    const type = typeof value === 'number' || isAmount(value) ? 'number' : 'typo'
    const wrong = draw(() => (typeof value === 'number' ? wrongNumber(random, value) : wrongText(random, value)))
    const borrowed = draw(() => pick(random, others) ?? value)
    changes.push(...replaced(type, wrong), ...replaced('other-value', borrowed))
  }
  const effective = changes.filter(({ from, to }) => from === undefined || from !== to)
  return [...new Map(effective.map((change) => [JSON.stringify(change.value) ?? change.type, change])).values()]
}

function wrongText(random: Random, text: string): string {
  return isAmount(text) ? wrongAmount(random, text) : typo(random, text)
}

/** Only maps of strings have keys that users choose, such as labels and the entries of a ConfigMap. */
function renamed(random: Random, { path, parent }: Field): Change[] {
  if (!isObject(parent) || !Object.values(parent).every((each) => typeof each === 'string')) return []
  const from = `${path.at(-1)}`
  const to = typo(random, from)
  return to === '' || Object.hasOwn(parent, to) ? [] : [{ type: 'rename', from, to }]
}

/** Returns one change for each word, number or path of a file, outside of its comments. */
function changedTokens(random: Random, file: string): (Change & { readonly value: string })[] {
  return [...file.matchAll(/^\s*#.*|[\w./-]*\w/gm)]
    .filter(([token]) => !token.includes('#'))
    .map(({ 0: from, index }) => {
      const to = wrongText(random, from)
      return { type: 'file-token', value: file.slice(0, index) + to + file.slice(index + from.length), from, to }
    })
}

/** Returns a lookup for the values that fields of the same sort have. A reference can also take the name of a similar object. */
function otherValues(objects: readonly KubeObject[]): (object: KubeObject, field: Field) => Scalar[] {
  const sortIn = (object: KubeObject, field: Field): string => `${field.sort}/${isEncoded(object, field)}`
  const all = objects.flatMap((object) =>
    fieldsOf(object).map((field) => ({ sort: sortIn(object, field), value: plainValue(object, field) })),
  )
  const bySort = groupBy(all, ({ sort }) => sort)
  return (object, field) => {
    const own = plainValue(object, field)
    const kinds = /name$/i.test(field.sort) ? objects.filter(({ metadata }) => metadata.name === own).map(({ kind }) => kind) : []
    const names = objects.filter(({ kind }) => kinds.includes(kind)).map(({ metadata }) => metadata.name)
    const values = new Set([...names, ...(bySort.get(sortIn(object, field)) ?? []).map(({ value }) => value)])
    return [...values].filter((value): value is Scalar => value !== undefined && value !== own && !`${value}`.includes('\n'))
  }
}

function isEncoded({ kind }: KubeObject, { sort, path }: Field): boolean {
  return kind === 'Secret' && sort === 'data' && path.length === 2
}

/** Returns a scalar as the application sees it, or undefined for any other value. */
function plainValue(object: KubeObject, field: Field): Scalar | undefined {
  const { value } = field
  if (typeof value === 'string') return isEncoded(object, field) ? atob(value) : value
  return typeof value === 'number' || typeof value === 'boolean' ? value : undefined
}
