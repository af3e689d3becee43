/** Generates the options of requests. */
import type { JsonObject } from '../../../../src/api/object.js'
import type { Dice } from './dice.js'
import { placesOf } from './mutate.js'
import type { Endpoint } from './resources.js'
import { runMark } from './step.js'

type Query = Record<string, string>

/** Each row has an option, the probability that a request has it, and its values. */
type Options<T> = readonly (readonly [name: string, probability: number, values: readonly T[]])[]

function choose<T>(dice: Dice, options: Options<T>): Record<string, T> {
  return Object.fromEntries(
    options.filter(([, probability]) => dice.chance(probability)).map(([name, , values]) => [name, dice.pick(values)]),
  )
}

const managers = ['alice', 'bob', 'kubectl']

export function writeQuery(dice: Dice): Query {
  return choose(dice, [
    ['dryRun', 0.15, ['All']],
    ['fieldManager', 0.4, managers],
    ['fieldValidation', 0.15, ['Strict', 'Warn', 'Ignore']],
  ])
}

export function applyQuery(dice: Dice): Query {
  return { ...writeQuery(dice), fieldManager: dice.pick(managers), ...choose(dice, [['force', 0.6, ['true']]]) }
}

export function deleteOptions(dice: Dice): JsonObject {
  return choose<JsonObject[string]>(dice, [
    ['dryRun', 0.15, [['All']]],
    ['gracePeriodSeconds', 0.3, [0, 1, 60, -1]],
    ['propagationPolicy', 0.4, ['Foreground', 'Background', 'Orphan', 'Orphan', 'Unknown']],
    ['orphanDependents', 0.08, [true, false]],
    ['preconditions', 0.08, [{ uid: 'a' }, { resourceVersion: '1' }, {}]],
  ])
}

/** The two servers assign different UIDs, so only a range of all UIDs selects the same objects in both. */
const shardSelectors = [
  "shardRange(object.metadata.uid, '0x0000000000000000', '0x10000000000000000')",
  "shardRange(object.metadata.namespace, '0x0000000000000000', '0x8000000000000000')",
  "shardRange(object.metadata.namespace, '0x8000000000000000', '0x10000000000000000')",
  "shardRange(object.metadata.name, '0x0000000000000000', '0x8000000000000000')",
]

export function selectorQuery(dice: Dice, { schema }: Endpoint, object: JsonObject): Query {
  const fields = [...placesOf(schema, object)]
    .filter(({ field, path }) => field.schema.kind === 'scalar' && path.split('.').length <= 3 && !/^\.metadata\.(?!name)/.test(path))
    .map(
      ({ parent, field, path }) =>
        `${path.slice(1)}${dice.pick(['=', '!='])}${/^[\w-]*$/.exec(String(parent[field.name] ?? ''))?.[0] ?? ''}`,
    )
  return choose(dice, [
    ['labelSelector', 0.3, ['a', '!a', 'a=a', 'a!=b', 'a in (a,b)', 'b notin (a)', 'a>1', 'a in']],
    ['fieldSelector', 0.3, [`metadata.name=sample-${runMark}`, 'metadata.namespace!=a', ...fields]],
    ['shardSelector', 0.1, shardSelectors],
  ])
}

export function readAccept(dice: Dice, isList: boolean): string | undefined {
  const form = dice.pick([undefined, 'Table', 'Table', `PartialObjectMetadata${isList ? 'List' : ''}`])
  return form && `application/json;as=${form};v=v1;g=meta.k8s.io`
}
