/** Decides what a command owes to a cluster that serves. A sequence enforces that only after a write has proved that the cluster does. */
import type { Step } from './step.js'

/** `refuse` and `spare` both leave the cluster serving. `take over` must stop it, if the command succeeds. */
export type Duty = 'refuse' | 'spare' | 'take over'

export interface Situation {
  readonly hasFault: boolean
  /** Whether a partition isolates the step's target. */
  readonly isIsolated: boolean
  /** The last mishap of the step's target since the last repair. */
  readonly mishap: string | undefined
  /** Whether another host than the target has started a new cluster since the last repair. */
  readonly isSucceeded: boolean
}

export function dutyOf({ verb, isForced }: Step, { hasFault, isIsolated, mishap, isSucceeded }: Situation): Duty | undefined {
  const isRestore = verb.startsWith('restore')
  const isWrong = verb.startsWith('recover') || (isRestore && !isIsolated && (!isForced || mishap === 'retire'))
  // A fault can hide the quorum from a command, or end it.
  if (isWrong) return hasFault ? undefined : 'refuse'
  // On a healthy member, a restore removes the other members instead.
  if (verb === 'restore-on') return isIsolated || isSucceeded || mishap !== undefined ? 'take over' : undefined
  if (verb === 'unfence' && isSucceeded) return 'take over'
  return !hasFault && /^(save|test-backup|unfence)/.test(verb) ? 'spare' : undefined
}
