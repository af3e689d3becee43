/** Renders a rehearsal and its verdict for scripts. */
import { omissionMessages } from '../../copy/sort-gaps.js'
import { distinctRisks, type Evaluation } from '../gate/evaluate.js'
import { openNotesCaveat } from './versions.js'

export function reportJson(evaluation: Evaluation): string {
  const { rehearsal, verdict, staleEntries } = evaluation
  const risks = distinctRisks(evaluation).map(({ subject, when, outcome, status, scenario, acceptedBy }) => ({
    subject,
    when,
    outcome,
    status,
    scenario: scenario?.name,
    acceptedReason: acceptedBy?.reason,
  }))
  // `gaps` has the warnings already.
  const { warnings: _, ...rest } = rehearsal
  const caveats = [...omissionMessages(rehearsal), ...(verdict === 'passed' ? openNotesCaveat(rehearsal) : [])]
  return JSON.stringify({ verdict, ...rest, caveats, risks, staleEntries })
}
