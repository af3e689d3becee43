/** Renders a rehearsal and its verdict for scripts. */
import { omissionMessages } from '../../copy/sort-gaps.js'
import { distinctRisks, type Evaluation } from '../gate/evaluate.js'
import { passCaveats } from './summary.js'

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
  // `gaps` and `caveats` have these already.
  const { warnings: _, passCaveats: _caveats, ...rest } = rehearsal
  const caveats = [...omissionMessages(rehearsal), ...passCaveats(evaluation)]
  return JSON.stringify({ verdict, ...rest, caveats, risks, staleEntries })
}
