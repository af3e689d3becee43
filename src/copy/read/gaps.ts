/** Collects gaps, so that a problem gives one message however many objects have it. */
import type { Gap } from '../copy.js'

const examplesMax = 5
/** Beyond this number, subjects are only counted, so a repeated one can count twice. */
const subjectsMax = 10_000

interface Group {
  readonly kind: string
  readonly subjects: Set<string>
  readonly remedy: string
  count: number
}

export class Gaps {
  readonly #groups = new Map<string, Group>()

  /** Adds a subject to the message "PROBLEM: SUBJECTS. REMEDY". */
  add(kind: string, problem: string, subject: string, remedy: string): void {
    const group = this.#groups.get(problem) ?? { kind, subjects: new Set<string>(), remedy, count: 0 }
    if (!group.subjects.has(subject)) group.count++
    if (group.subjects.size < subjectsMax) group.subjects.add(subject)
    this.#groups.set(problem, group)
  }

  list(): Gap[] {
    return [...this.#groups].map(([problem, { kind, subjects, remedy, count }]) => {
      const more = count > examplesMax ? ` and ${(count - examplesMax).toLocaleString('en-US')} more` : ''
      return { kind, message: `${problem}: ${[...subjects].slice(0, examplesMax).join(', ')}${more}. ${remedy}` }
    })
  }
}
