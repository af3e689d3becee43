import { type Amount, compareAmounts, formatAmount } from '../../../api/resource-usage/amount.js'
import { amountsOf, podUsage } from '../../../api/resource-usage/pod.js'
import type { LimitRangeItem, Pod } from '../../../api/types/core-v1.js'

/** Checks the constraints of a LimitRange. The messages match upstream's. */

export type Amounts = ReadonlyMap<string, Amount>

export interface Requirements {
  readonly requests: Amounts
  readonly limits: Amounts
}

/** Returns a pod's effective requests and limits, without the RuntimeClass overhead. */
export function podAmounts(pod: Pod): Requirements {
  const own = { ...pod, spec: { containers: [], ...pod.spec, overhead: undefined } }
  return { requests: podUsage(own, 'requests'), limits: podUsage(own, 'limits') }
}

/** Returns the constraints on the resources that an update changes. A stored value stays valid even if a LimitRange came later. */
export function constraintsOnChanges(item: LimitRangeItem, now: Requirements, before: Requirements | undefined): LimitRangeItem {
  if (!before) return item
  const isChanged = (name: string) =>
    (['requests', 'limits'] as const).some((side) => now[side].get(name)?.nanos !== before[side].get(name)?.nanos)
  const changed = (bounds: Readonly<Record<string, string>> = {}) =>
    Object.fromEntries(Object.entries(bounds).filter(([name]) => isChanged(name)))
  return { type: item.type, min: changed(item.min), max: changed(item.max), maxLimitRequestRatio: changed(item.maxLimitRequestRatio) }
}

/** Returns the violated constraints. `requestsOnly` is for PVCs, where the maximum applies to the request. */
export function limitViolations(item: LimitRangeItem, what: string, requests: Amounts, limits: Amounts, requestsOnly = false): string[] {
  const violations: string[] = []
  for (const [name, bound] of amountsOf(item.min)) {
    const [request, limit] = [requests.get(name), limits.get(name)]
    const title = `minimum ${name} usage per ${what} is ${formatAmount(bound)}`
    if (!request) violations.push(`${title}.  No request is specified`)
    else if (compareAmounts(request, bound) < 0) violations.push(`${title}, but request is ${formatAmount(request)}`)
    else if (!requestsOnly && limit && compareAmounts(limit, bound) < 0) violations.push(`${title}, but limit is ${formatAmount(limit)}`)
  }
  for (const [name, bound] of amountsOf(item.max)) {
    const [request, limit] = [requests.get(name), limits.get(name)]
    const title = `maximum ${name} usage per ${what} is ${formatAmount(bound)}`
    if (requestsOnly) {
      if (!request) violations.push(`${title}.  No request is specified`)
      else if (compareAmounts(request, bound) > 0) violations.push(`${title}, but request is ${formatAmount(request)}`)
      continue
    }
    if (!limit) violations.push(`${title}.  No limit is specified`)
    else if (compareAmounts(limit, bound) > 0) violations.push(`${title}, but limit is ${formatAmount(limit)}`)
    else if (request && compareAmounts(request, bound) > 0) violations.push(`${title}, but request is ${formatAmount(request)}`)
  }
  for (const [name, ratio] of amountsOf(item.maxLimitRequestRatio)) violations.push(...ratioViolations(name, ratio, what, requests, limits))
  return violations
}

function ratioViolations(name: string, ratio: Amount, what: string, requests: Amounts, limits: Amounts): string[] {
  const [request, limit] = [requests.get(name), limits.get(name)]
  const title = `${name} max limit to request ratio per ${what} is ${formatAmount(ratio)}`
  if (!request || request.nanos === 0n) return [`${title}, but no request is specified or request is 0`]
  if (!limit || limit.nanos === 0n) return [`${title}, but no limit is specified or limit is 0`]
  // Compare limit / request with the ratio in integer arithmetic.
  const unit = 10n ** 9n
  if (limit.nanos * unit <= ratio.nanos * request.nanos) return []
  return [`${title}, but provided ratio is ${(Number(limit.nanos) / Number(request.nanos)).toFixed(6)}`]
}
