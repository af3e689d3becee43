/** Checks the arguments of the SDK's functions. JavaScript callers have no compiler to catch a misspelled option. */
import { type Shape, shaped } from '../api/codec/config-shape.js'
import { nearestWord } from '../doctor/objects/typos.js'

export type Fields = Readonly<Record<string, Shape>>

/** Throws a TypeError that names the first wrong option. `what` is the function that takes them. */
export function checkShape(what: string, fields: Fields, options: unknown): void {
  const { errors, unknown } = shaped({ fields }, options)
  const [wrong] = errors
  if (wrong) throw new TypeError(`${what}: ${wrong.path ? `the option ${wrong.path}` : 'the options'} ${wrong.detail}`)
  const path = unknown[0]?.path
  if (path === undefined) return
  const steps = path.replace(/\[\d+]/g, '').split('.')
  const names = Object.keys(steps.slice(0, -1).reduce(fieldsOf, fields))
  const hint = suggestion(steps.at(-1) ?? '', names) || ` Use one of ${names.join(', ')}.`
  throw new TypeError(`${what}: there is no option named ${path}.${hint}`)
}

/** Returns the fields of a nested option, or of its items. A name with a dot can lead nowhere, and then stays in its parent. */
function fieldsOf(parent: Fields, name: string): Fields {
  const shape = parent[name]
  const item = typeof shape === 'object' && 'list' in shape ? shape.list : shape
  return typeof item === 'object' && 'fields' in item ? item.fields : parent
}

/** Returns a sentence that suggests the nearest candidate, or an empty string. */
export function suggestion(word: string, candidates: readonly string[]): string {
  const nearest = nearestWord(word, candidates)
  return nearest ? ` Did you mean ${nearest}?` : ''
}
