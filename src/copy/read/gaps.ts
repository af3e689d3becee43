/** Collects gaps, so that a problem gives one message however many objects have it. */
import type { WarningReason } from '../../base/warning.js'
import type { Effect, Gap, OmittedPart } from '../copy.js'

const examplesMax = 5
/** Beyond this number, subjects are only counted, so a repeated one can count twice. */
const subjectsMax = 10_000
/** It has no namespace, so that no filter hides the omissions beyond that number. */
const overflow: OmittedPart = { subject: 'additional objects' }

interface Group {
  readonly kind: string
  readonly subjects: Set<string>
  readonly omitted: Map<string, OmittedPart>
  readonly remedy: string
  reason?: WarningReason
  count: number
}

export class Gaps {
  readonly #groups = new Map<string, Group>()

  /** Adds a subject to the message "PROBLEM: SUBJECTS. REMEDY". Without an effect, the subject is an omission. */
  add(kind: string, problem: string, subject: string, remedy: string, effect: Effect = { subject }): void {
    const group: Group = this.#groups.get(problem) ?? {
      kind,
      subjects: new Set<string>(),
      omitted: new Map<string, OmittedPart>(),
      remedy,
      count: 0,
    }
    if (!group.subjects.has(subject)) group.count++
    if (group.subjects.size < subjectsMax) group.subjects.add(subject)
    if ('subject' in effect) {
      const entry = group.omitted.size < subjectsMax ? effect : overflow
      // One subject can have several parts, of which the most serious one counts.
      const earlier = group.omitted.get(entry.subject)
      if (!earlier || earlier.limit) group.omitted.set(entry.subject, entry)
    } else {
      group.reason = effect
    }
    this.#groups.set(problem, group)
  }

  list(): Gap[] {
    return [...this.#groups].map(([problem, { kind, subjects, omitted, remedy, reason, count }]) => {
      const more = count > examplesMax ? ` and ${(count - examplesMax).toLocaleString('en-US')} more` : ''
      const gap = { kind, message: `${problem}: ${[...subjects].slice(0, examplesMax).join(', ')}${more}. ${remedy}` }
      return reason && omitted.size === 0 ? { ...gap, reason } : { ...gap, omitted: [...omitted.values()] }
    })
  }
}
