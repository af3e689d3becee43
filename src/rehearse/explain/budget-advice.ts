/** Words the budget that lets a drain evict one pod at a time, for both advice and proven fixes. */
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'
import type { Gap } from '../../copy/copy.js'

const setting = 'maxUnavailable: 1'

interface Circumstances {
  /** The number of workloads that the pods belong to. */
  readonly workloads?: number
  /** The result of `hasOmittedBudget` for their namespace. */
  readonly mayHaveBudget?: boolean
}

/** Returns whether a budget that could not be listed, loaded or applied may select pods of the namespace. */
export function hasOmittedBudget(gaps: readonly Gap[], namespace: string | undefined): boolean {
  const omitted = gaps.filter(({ kind }) => kind === 'PodDisruptionBudget').flatMap((gap) => gap.omitted ?? [])
  // A limited omission only says that an export may lack budgets.
  return omitted.some((part) => !part.limit && (!part.namespace || part.namespace === namespace))
}

/** Returns a clause in lowercase. `budgets` already select the pods. */
export function budgetAdvice(budgets: readonly PodDisruptionBudget[], { workloads = 1, mayHaveBudget }: Circumstances = {}): string {
  if (budgets.length === 0 && mayHaveBudget)
    return (
      'check whether a PodDisruptionBudget that was not rehearsed already selects its pods. ' +
      `They need exactly one, with ${setting}, because two block every eviction`
    )
  if (workloads > 1 && budgets.length !== 1) return `cover all of its workloads with a single PodDisruptionBudget with ${setting}`
  // A second budget for the same pods would block every eviction.
  if (budgets.length === 0) return `add a PodDisruptionBudget with ${setting}`
  // The API server rejects a budget that has both fields.
  const hasMinimum = budgets.some(({ spec }) => spec?.minAvailable !== undefined)
  return `${hasMinimum ? 'replace minAvailable with' : 'set'} ${setting} in its PodDisruptionBudget`
}
