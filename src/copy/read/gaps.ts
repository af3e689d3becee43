/** Collects gaps, so that a problem gives one message however many objects have it. */
import type { Gap } from '../copy.js'

const examplesMax = 5

export class Gaps {
  readonly #groups = new Map<string, { readonly kind: string; readonly subjects: Set<string>; readonly remedy: string }>()

  /** Adds a subject to the message "PROBLEM: SUBJECTS. REMEDY". */
  add(kind: string, problem: string, subject: string, remedy: string): void {
    const group = this.#groups.get(problem) ?? { kind, subjects: new Set<string>(), remedy }
    group.subjects.add(subject)
    this.#groups.set(problem, group)
  }

  list(): Gap[] {
    return [...this.#groups].map(([problem, { kind, subjects, remedy }]) => {
      const more = subjects.size > examplesMax ? ` and ${(subjects.size - examplesMax).toLocaleString('en-US')} more` : ''
      return { kind, message: `${problem}: ${[...subjects].slice(0, examplesMax).join(', ')}${more}. ${remedy}` }
    })
  }
}
