/** The result of reading a component's log. */
import type { TimedLine } from '../../reads/logs.js'
import type { Match } from './matches.js'
import type { Meaning } from './message.js'

export interface Explained {
  /** "past" means that the log has an error from which the program may have recovered. */
  readonly state: 'exited' | 'failing' | 'past'
  /** The known message, if one explains the log. */
  readonly match?: Match | undefined
  readonly line: TimedLine
  /** It is true if the line names the mistake, and the log shows that it is behind the symptom. */
  readonly isCertain: boolean
  /** The other messages of the same failure. */
  readonly others: readonly Match[]
}

/** A message that has occurred this often is no accident. */
export const repeatsMin = 3

/** Returns the first match with the first of these meanings that any has. */
export const firstOf = (matches: readonly Match[], ...meanings: readonly Meaning[]): Match | undefined =>
  meanings.flatMap((meaning) => matches.filter(({ row }) => row.is === meaning))[0]
