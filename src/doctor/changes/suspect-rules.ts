/** The rules that clear a change of suspicion, and those that weigh the evidence against the others. */

/** The relation between the changed object and the failure. */
export interface Relation {
  /** The object is the one that fails. */
  readonly isOwn: boolean
  /** A check or the error points to the object. */
  readonly isNeeded: boolean
}

export interface Traits extends Relation {
  /** The records show that no field that matters has changed. */
  readonly isRoutine: boolean
  readonly manager: string | undefined
  /** The error has the name or a value of a changed field. */
  readonly isMentioned: boolean
  /** The time from the change to the failure, which is negative if the failure came first. */
  readonly leadMs: number | undefined
}

/** Objects that are installed together are created within this time. */
export const installMs = 10_000
const recentMs = 5 * 60_000

/** These managers apply what a person wrote. */
const deployer = /^(?:kubectl|helm|kustomize|argocd)/

const isByOperator = ({ manager = '' }: Traits): boolean => !deployer.test(manager) && /operator|controller/.test(manager)

/** Returns the name of the first rule by which the change cannot have caused the failure, if any. */
export function exclusionOf(change: Traits): string | undefined {
  if (change.isRoutine) return 'a routine change'
  // Operators rewrite their objects all the time, so one of those changes precedes any failure.
  return isByOperator(change) && !change.isOwn && !change.isNeeded && !change.isMentioned ? "an operator's upkeep" : undefined
}

/** Returns the weight of the evidence against the change. */
export function weightOf({ isMentioned, isOwn, leadMs = Infinity }: Traits): number {
  const hasFailedSoonAfter = leadMs >= -installMs && leadMs < recentMs
  return (isMentioned ? 4 : 0) + (isOwn ? 3 : 0) + (hasFailedSoonAfter ? 3 : 0)
}
