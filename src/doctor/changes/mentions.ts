/** Decides whether the evidence of a failure names a changed field, by its name or by a word of its old or new value. */
import { type Difference, leavesOf, type Step, stepName } from '../findings/differences.js'

/** These words are ignored, because they occur in errors and in settings without connecting them. */
const common =
  /^(?:.{0,2}|true|false|none|null|trace|debug|info|warn|warning|error|fatal|https?|tcp|name|key|value|kind|type|path|port|host|server|svc|cluster|local|default|the|not|for|and)$/

/** Returns the distinctive words of a text in lower case. */
export function termsOf(text: string): ReadonlySet<string> {
  return new Set((text.toLowerCase().match(/\w(?:[\w.-]*\w)?/g) ?? []).filter((word) => !common.test(word)))
}

const valueTerms = (value: unknown): ReadonlySet<string> =>
  termsOf(typeof value === 'string' || typeof value === 'number' ? `${value}` : '')

/** Returns the name of a variable or key. A field such as `cpu` or `image` is in every workload, so it counts only in the failing one. */
function nameOf(path: readonly Step[], isOwn: boolean): string {
  if (path.includes('env')) return stepName(path[path.indexOf('env') + 1] ?? '')
  return isOwn || path[0] !== 'spec' ? stepName(path.at(-1) ?? '') : ''
}

/** Returns whether the terms have the name of the field, or a word that only its old or its new value has. */
export function isMentioned(difference: Difference, terms: ReadonlySet<string>, isOwn: boolean): boolean {
  // Logs repeat the values of labels, such as a version, so those do not count.
  if (difference.path.includes('metadata')) return false
  return leavesOf(difference).some(({ path, before, after }) => {
    const [old, now] = [valueTerms(before), valueTerms(after)]
    const changed = [...old, ...now].filter((word) => old.has(word) !== now.has(word))
    return [nameOf(path, isOwn).toLowerCase(), ...changed].some((word) => terms.has(word))
  })
}
