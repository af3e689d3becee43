import { humanDuration } from '../../api/tables/human-duration.js'
import { type Subject, subjectText } from '../subject.js'
import { type Disclosure, differenceText } from './difference-text.js'
import type { Difference } from './differences.js'

/** The latest change of one object. */
export interface Change {
  readonly subject: Subject
  readonly verb: 'changed' | 'created' | 'deleted'
  /** Undefined if nothing records the time, as for a field that was removed. */
  readonly atMs: number | undefined
  /** The field manager, such as "kubectl-edit", if it is known. */
  readonly manager: string | undefined
  /** The revision that the change made, such as "revision 4". */
  readonly revision?: string
  /** Empty if nothing records the fields. */
  readonly differences: readonly Difference[]
  /** The commands that undo the change. */
  readonly rollback: readonly string[]
}

const differencesMax = 4

export function changeText({ subject, verb, atMs, manager, revision, differences }: Change, nowMs: number, disclosure: Disclosure): string {
  const more = differences.length - differencesMax
  const described = differences.slice(0, differencesMax).map((difference) => differenceText(difference, disclosure))
  const fields = [...described, ...(more > 0 ? [`and ${more} more`] : [])]
  return [
    `${subjectText(subject)} was ${verb}`,
    atMs === undefined ? '' : ` ${humanDuration(Math.max(0, nowMs - atMs))} ago`,
    manager ? ` by ${manager}` : '',
    revision ? ` (${revision})` : '',
    fields.length > 0 ? `: ${fields.join('; ')}` : '',
  ].join('')
}
