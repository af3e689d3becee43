/** Follows the dependencies of a failure within its namespace. */
import type { Subject } from '../objects/subject.js'
import type { Dependencies } from './dependencies.js'

/** The names that a failure depends on. */
export interface Reach {
  readonly namespace: string
  readonly names: ReadonlySet<string>
}

export const isReached = (reach: Reach, { namespace, name }: Subject): boolean => namespace === reach.namespace && reach.names.has(name)

/** Returns everything that the words lead to. Iterating over a Set also visits the added entries. */
export function reachedNames(dependencies: Dependencies, words: readonly string[]): ReadonlySet<string> {
  const names = new Set(words)
  for (const name of names) for (const next of dependencies.get(name) ?? []) names.add(next)
  return names
}
