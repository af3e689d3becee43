/** The evidence of a finding. It stays data until the diagnosis is rendered, so that the wording of a report cannot change a diagnosis. */
import { bounded } from './facts.js'
import { clipped, withoutCredentials } from '../objects/text.js'

/** A string is a statement of the doctor, and is only for people to read. Analysis reads quotes. */
export type Evidence = string | Quote

/** Text that another program wrote. */
export interface Quote {
  readonly source: 'log' | 'journal'
  readonly text: string
  /** It is true for a line that the report must not shorten, because any part of it can be the reason. */
  readonly isWhole?: boolean
}

export const logQuote = (text: string): Quote => ({ source: 'log', text })
export const journalQuote = (text: string): Quote => ({ source: 'journal', text })

/** Returns the text of the quotes from one source. */
export function quotedFrom(source: Quote['source'], evidence: readonly Evidence[]): readonly string[] {
  return evidence.flatMap((each) => (typeof each !== 'string' && each.source === source ? [each.text] : []))
}

/** Returns the line that the report shows. It removes credentials first, because a shortened one may no longer be recognized. */
export function evidenceText(evidence: Evidence): string {
  if (typeof evidence === 'string') return evidence
  const text = withoutCredentials(bounded(evidence.text))
  return `${evidence.source}: ${evidence.isWhole ? text : clipped(text)}`
}
