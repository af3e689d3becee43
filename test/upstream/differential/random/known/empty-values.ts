/** The known differences that come from one design decision: Quorate's objects do not tell an empty list or map from an omitted one. */
import type { Difference } from '../compare.js'
import { type KnownDifference, matches } from '../ledger.js'
import type { Step } from '../step.js'
import { withPodSpec } from './workloads.js'

const reason = 'Quorate treats an empty list or map as an omitted one. A few rules of Kubernetes treat it as set.'

const sentEmpty = (fields: string): RegExp => new RegExp(`"(${fields})":(\\[\\]|\\{\\})`)

function rejectsEmptyField(step: Step, { summary }: Difference): boolean {
  const field = /\w+$/.exec(summary)?.[0]
  return field !== undefined && matches(sentEmpty(field), step)
}

/** Lists a rejection that names the parent of the empty field. `cause` matches the reason and the path. */
function inParent(resource: RegExp, fields: string, cause: string): KnownDifference {
  return { resource, summary: new RegExp(`^(cause missing|code 422 is \\d+:) FieldValue${cause}$`), request: sentEmpty(fields), reason }
}

export const inEmptyValues: readonly KnownDifference[] = [
  { resource: /./, summary: /^(cause missing|code 422 is \d+:) FieldValueForbidden /, when: rejectsEmptyField, reason },
  inParent(withPodSpec, 'limits|requests|claims', 'Forbidden .*ephemeralContainers\\[\\]\\.resources'),
  inParent(/resourceslices$/, 'devices|sharedCounters', 'Invalid spec'),
  { resource: /horizontalpodautoscalers$/, summary: /./, detail: /policies/, request: sentEmpty('policies'), reason },
]
