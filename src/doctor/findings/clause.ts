/** A part of a sentence about the setting behind an error. */
import type { Mention } from './check.js'

export type Clause = string | DetailedClause

interface DetailedClause {
  readonly text: string
  /** Marks a text such as "has no variable HOST", which needs the pod as its subject. */
  readonly isAboutPod?: true
  readonly mentions?: readonly Mention[] | undefined
}

export const aboutPod = (text: string, mentions?: readonly Mention[]): Clause => ({ text, isAboutPod: true, mentions })

export const mentionsOf = (clause: Clause = ''): readonly Mention[] => (typeof clause === 'string' ? [] : (clause.mentions ?? []))

/** Returns the words of a clause, with a subject if it needs one. */
export function clauseText(clause: Clause | undefined): string | undefined {
  if (typeof clause !== 'object') return clause
  return clause.isAboutPod ? `it ${clause.text}` : clause.text
}
