import { sameJson } from '../../api/same-json.js'
import { humanDuration } from '../../api/tables/human-duration.js'
import { type Subject, subjectText } from '../objects/subject.js'
import { type Disclosure, differenceText, fullDisclosure } from './difference-text.js'
import type { Difference } from './differences.js'

/** The latest change of one object. */
export interface Change {
  readonly subject: Subject
  readonly verb: 'changed' | 'created' | 'deleted'
  /** Undefined if nothing records the time, as for a field that was removed. */
  readonly atMs?: number
  /** The field manager, such as "kubectl-edit", if it is known. */
  readonly manager?: string
  /** The revision that the change made, such as "revision 4". */
  readonly revision?: string
  /** Empty if nothing records the fields. */
  readonly differences: readonly Difference[]
  /** The commands that undo the change. */
  readonly rollback: readonly string[]
  /** Set if those commands undo a whole Helm release. */
  readonly rollbackScope?: 'release'
}

/** A change with all that a report needs to describe it. */
export interface ReportedChange extends Change {
  readonly ageMs: number | undefined
  readonly disclosure: Disclosure
}

/** A change that may have caused a failure. Its differences omit routine ones, and start with those that the error mentions. */
export interface Suspect extends ReportedChange {
  /** Whether the changed object is the one that fails. */
  readonly isOwn: boolean
  /** Whether a check or the error points to the changed object. */
  readonly isNeeded: boolean
  /** The weight of the evidence against the change (suspect-rules.ts). */
  readonly weight: number
}

export const isSameChange = (a: Change, b: Change): boolean => sameJson(a.subject, b.subject) && a.atMs === b.atMs

/** Returns whether --show-values would print more of the change. */
export const hidesValues = (change: ReportedChange): boolean => changeText(change) !== changeText({ ...change, disclosure: fullDisclosure })

const differencesMax = 4

export function changeText({ subject, verb, ageMs, manager, revision, differences, disclosure }: ReportedChange): string {
  const more = differences.length - differencesMax
  const described = differences.slice(0, differencesMax).map((difference) => differenceText(difference, disclosure))
  const fields = [...described, ...(more > 0 ? [`and ${more} more`] : [])]
  return [
    `${subjectText(subject)} was ${verb}`,
    ageMs === undefined ? '' : ` ${humanDuration(ageMs)} ago`,
    manager ? ` by ${manager}` : '',
    revision ? ` (${revision})` : '',
    fields.length > 0 ? `: ${fields.join('; ')}` : '',
  ].join('')
}
