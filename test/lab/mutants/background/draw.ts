/** Draws the seeded choices of a background. */
import type { Random } from '../../../../src/base/random.js'
import { pick } from '../../../../src/drills/random/wrong-values.js'

/** Returns a whole number from `min` to `max`, inclusive. */
export const between = (random: Random, min: number, max: number): number => min + Math.floor(random.next() * (max - min + 1))

export function oneOf<T>(random: Random, items: readonly T[]): T {
  const item = pick(random, items)
  if (item === undefined) throw new Error('cannot draw from an empty list')
  return item
}

/** Returns `count` different items in a random order. */
export function someOf<T>(random: Random, items: readonly T[], count: number): T[] {
  const left = [...items]
  return Array.from({ length: count }).flatMap(() => left.splice(between(random, 0, left.length - 1), 1))
}

const subjects = 'billing catalog search loyalty pricing stock media survey payroll routing consent forecast'.split(' ')
const roles = 'indexer exporter relay sync planner notifier importer backend'.split(' ')
const names = subjects.flatMap((subject) => roles.map((role) => `${subject}-${role}`))

/** Returns different names for workloads. */
export const namesOf = (random: Random, count: number): string[] => someOf(random, names, count)

export const teamOf = (random: Random): string => `${oneOf(random, subjects)}-${random.suffix(5)}`
