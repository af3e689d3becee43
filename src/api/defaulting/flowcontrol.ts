/** Defaults of priority and fairness (flowcontrol.apiserver.k8s.io/v1). In place. */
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
  // Nothing is no number of queues.
  queuing.queues ||= 64
  queuing.handSize ||= 8
  queuing.queueLengthLimit ||= 50
}
