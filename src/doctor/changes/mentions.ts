/** Finds the fields of a changed object that an error mentions, by their names or values. */
import type { KubeObject } from '../../api/object.js'
import type { Change } from './change.js'
import type { Dependencies } from './dependencies.js'
import { isFile } from './difference-text.js'
import { type Difference, leavesOf, type Step, unknown } from './differences.js'
import { contentOf, editorsOf } from './edits.js'

/** These words occur in errors and in settings without connecting them. */
const common =
  /^(?:.{0,2}|true|false|none|null|trace|debug|info|warn|warning|error|fatal|https?|tcp|name|key|value|kind|type|path|port|host|server|svc|cluster|local|default|the|not|for|and)$/

/** Returns the distinctive words of a text in lower case. */
export function termsOf(text: string): ReadonlySet<string> {
  return new Set((text.toLowerCase().match(/\w(?:[\w.-]*\w)?/g) ?? []).filter((word) => !common.test(word)))
}

const valueTerms = (value: unknown): ReadonlySet<string> =>
  termsOf(typeof value === 'string' || typeof value === 'number' ? `${value}` : '')

/** Returns the key of a field, or the name of its variable. */
function nameOf(path: readonly Step[]): string {
  const step = (path.includes('env') ? path[path.indexOf('env') + 1] : path.at(-1)) ?? ''
  return (typeof step === 'string' ? step : step.item).toLowerCase()
}

/** Returns whether the terms of an error have the name of the field, or a word that only its old or its new value has. */
export function isMentioned(difference: Difference, terms: ReadonlySet<string>): boolean {
  return leavesOf(difference).some(({ path, before, after }) => {
    const [old, now] = [valueTerms(before), valueTerms(after)]
    return [nameOf(path), ...[...old, ...now].filter((word) => old.has(word) !== now.has(word))].some((word) => terms.has(word))
  })
}

/**
 * Returns the field of a ConfigMap, Secret or custom resource that an error is about, or else its only field. `kubectl apply` does not
 * record which fields it changed.
 */
export function fieldInError(
  { subject }: Change,
  object: KubeObject,
  terms: ReadonlySet<string>,
  existing: Dependencies,
): readonly Step[] | undefined {
  if (subject.kind !== 'ConfigMap' && subject.kind !== 'Secret' && !subject.group) return undefined
  const fields = subject.kind === 'Secret' ? secretFields(object) : leavesOf({ path: [], before: undefined, after: contentOf(object) })
  // In "db:5433", the name of a Service that exists is less suspect than the port.
  const weightOf = (word: string): number => (!terms.has(word) ? 0 : existing.has(word.split('.')[0] ?? '') ? 1 : word.length)
  const valueWeight = (value: unknown): number => {
    const all = [...valueTerms(value)].map(weightOf)
    const found = all.filter(Boolean)
    // One word of a long path matches by chance, but an error quotes only one word of a file.
    return isFile(value) || found.length * 2 >= all.length ? Math.max(0, ...found) : 0
  }
  const [best, next] = fields
    .map(({ path, after }) => ({ path, weight: Math.max(valueWeight(after), 2 * weightOf(nameOf(path))) }))
    .sort((a, b) => b.weight - a.weight)
  return best && best.weight !== next?.weight ? best.path : undefined
}

function secretFields(secret: KubeObject): readonly Difference[] {
  const owned = contentOf(editorsOf(secret)[0]?.fieldsV1, 'f:')
  const keys = ['f:data', 'f:stringData'].flatMap((field) => Object.keys(owned[field] ?? {})).filter((key) => key !== '.')
  return keys.map((key) => ({ path: ['data', key.slice('f:'.length)], before: unknown, after: unknown }))
}
