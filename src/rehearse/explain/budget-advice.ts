/** Words the budget that lets a drain evict one pod at a time, for both advice and proven fixes. */
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'

/** Returns a clause in lowercase. `budgets` already select the pods, which belong to that number of workloads. */
export function budgetAdvice(budgets: readonly PodDisruptionBudget[], workloads = 1): string {
  const setting = 'maxUnavailable: 1'
  if (workloads > 1 && budgets.length !== 1) return `cover all of its workloads with a single PodDisruptionBudget with ${setting}`
  // A second budget for the same pods would block every eviction.
  if (budgets.length === 0) return `add a PodDisruptionBudget with ${setting}`
  // The API server rejects a budget that has both fields.
  const hasMinimum = budgets.some(({ spec }) => spec?.minAvailable !== undefined)
  return `${hasMinimum ? 'replace minAvailable with' : 'set'} ${setting} in its PodDisruptionBudget`
}
