/** The known differences in who owns an atomic list after a write that only represents a quantity in another way. */
import type { KnownDifference } from '../ledger.js'
import { withPodSpec } from './workloads.js'

/** Matches a quantity that Go can represent in several ways: with a fraction, an exponent or a larger unit, or as an omitted divisor. */
const ambiguousQuantity = /"(\d+(\.\d+|e\d+|000)[a-zA-Z]*|\d*[02468][KMGT]i)"|"resourceFieldRef"|\/resourceFieldRef\b/

const anotherOwner = {
  summary: /^(body (missing|extra) \.metadata\.managedFields|cause missing FieldManagerConflict|code 409 is \d+: Apply failed)/,
  history: ambiguousQuantity,
  reason: 'In an atomic list, Kubernetes counts another representation of the same quantity as a change, so its writer takes the list.',
}

export const inEqualQuantities: readonly KnownDifference[] = [
  {
    ...anotherOwner,
    resource: new RegExp(`${withPodSpec.source}|/horizontalpodautoscalers`),
    detail: /(f:|\.)(\w*[cC]ontainerStatuses|currentMetrics|metrics|volumeClaimTemplates|downwardAPI|projected)\b/,
  },
  {
    ...anotherOwner,
    resource: /\/(limitranges|resourceslices|resourceclaims|resourceclaimtemplates)\b/,
    detail: /(f:|\.)(limits|devices|sharedCounters)\b/,
  },
]
