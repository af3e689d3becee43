import type { KubeObject } from '../../api/object.js'
import { type Amount, addAmounts, compareAmounts, amountOf, formatAmount, zero } from '../../api/resource-usage/amount.js'
import { noLookups } from '../../api/resource-usage/claim.js'
import { countedBy, resourcesOf } from '../../api/resource-usage/counted.js'
import { sumUsage } from '../../api/resource-usage/object.js'
import type { ResourceQuota, ResourceQuotaStatus } from '../../api/types/core-v1.js'

export interface Counted {
  readonly group: string
  readonly resource: string
  readonly objects: readonly KubeObject[]
}

/** Returns the quota's new status, or undefined if it is up to date. A resource that is not served keeps its last usage, if it has one. */
export function quotaStatus(
  quota: ResourceQuota,
  counted: readonly Counted[],
  nowMs: number,
  around = noLookups,
): ResourceQuotaStatus | undefined {
  const hard = quota.spec?.hard ?? {}
  const usage = new Map<string, Amount>()
  for (const each of counted)
    for (const [name, amount] of sumUsage(each, quota, nowMs, around)) usage.set(name, addAmounts(usage.get(name) ?? zero, amount))
  const known = new Set(counted.map(({ group, resource }) => `${resource}.${group}`))
  const used: Record<string, string> = {}
  for (const name of Object.keys(hard)) {
    const by = countedBy(name)
    if (by && known.has(`${by.resource}.${by.group}`)) used[name] = formatAmount(usage.get(name) ?? zero)
    else if (by && quota.status?.used?.[name] !== undefined) used[name] = quota.status.used[name]
  }
  const { status = {} } = quota
  if (status.hard && status.used && sameAmounts(hard, status.hard) && sameAmounts(used, status.used)) return undefined
  return { hard, used }
}

/** Compares quantities by value, so "1" equals "1000m". */
function sameAmounts(a: Readonly<Record<string, string>>, b: Readonly<Record<string, string>>): boolean {
  const names = Object.keys(a)
  if (names.length !== Object.keys(b).length) return false
  return names.every((name) => b[name] !== undefined && compareAmounts(amountOf(a[name]), amountOf(b[name])) === 0)
}

/** Returns the resources whose objects count toward the quota. */
export function countedResources({ spec }: ResourceQuota) {
  return resourcesOf(Object.keys(spec?.hard ?? {}))
}
