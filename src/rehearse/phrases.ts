/** Parts of sentences that the explanations and the report share. */
import { goDuration } from '../base/duration.js'

/** Returns the first names and the number of the others, such as "a, b and 3 more". */
export function someOf(names: readonly string[], max = 3): string {
  const shown = names.length > max ? [...names.slice(0, max), `${names.length - max} more`] : names
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`
}

/** Returns a duration in whole seconds, such as "5m50s" or "5m". */
export function duration(seconds: number): string {
  return goDuration(Math.ceil(seconds) * 1000).replace(/(?<=m)0s$/, '')
}

/** Returns the shortest and the longest of some durations, or one if they are the same. */
export function durationRange(seconds: readonly number[]): string {
  const sorted = seconds.toSorted((a, b) => a - b)
  const [shortest, longest] = [duration(sorted[0] ?? 0), duration(sorted.at(-1) ?? 0)]
  return shortest === longest ? shortest : `${shortest} to ${longest}`
}

/** Returns the clause with a capital letter and a period. */
export function asSentence(clause: string): string {
  return `${clause.charAt(0).toUpperCase()}${clause.slice(1)}.`
}

/** Joins the sentences that apply. Returns undefined if none does. */
export function sentences(...all: readonly (string | false | undefined)[]): string | undefined {
  return all.filter(Boolean).join(' ') || undefined
}
