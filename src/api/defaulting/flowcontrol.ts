/** Sets the defaults of API Priority and Fairness objects in place. */
import type { FlowSchema, PriorityLevelConfiguration } from '../types/flowcontrol-v1.js'

export function defaultFlowSchema({ spec }: FlowSchema): void {
  if (spec && !spec.matchingPrecedence) spec.matchingPrecedence = 1000
}

export function defaultPriorityLevel({ spec }: PriorityLevelConfiguration): void {
  const { limited, exempt } = spec ?? {}
  if (exempt) {
    exempt.nominalConcurrencyShares ??= 0
    exempt.lendablePercent ??= 0
  }
  if (!limited) return
  limited.nominalConcurrencyShares ??= 30
  limited.lendablePercent ??= 0
  const queuing = limited.limitResponse?.queuing
  if (!queuing) return
  // Zero counts as unset.
  queuing.queues ||= 64
  queuing.handSize ||= 8
  queuing.queueLengthLimit ||= 50
}
