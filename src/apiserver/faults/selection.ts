/** Decides which requests a rule matches, and on which of them it fires. */
import { seededRandom } from '../../base/random.js'
import type { FaultRuleSpec } from './fault-rule.js'
import { verbsOfEffect } from './fault-rule.js'

export interface FaultTarget {
  readonly user: string
  readonly userAgent: string
  readonly isFromKubernetes: boolean
  readonly isDryRun: boolean
  readonly verb: string
  readonly group: string
  readonly resource: string
  readonly subresource: string
  readonly namespace: string
  readonly name: string
}

const exactSelectors = ['user', 'group', 'resource', 'subresource', 'namespace', 'name'] as const

export function matches(spec: FaultRuleSpec, target: FaultTarget): boolean {
  const verbs: readonly string[] = spec.verbs ?? verbsOfEffect[spec.effect]
  if (!verbs.includes(target.verb) || !target.userAgent.startsWith(spec.userAgent ?? '')) return false
  if (target.isFromKubernetes && spec.user === undefined && spec.userAgent === undefined) return false
  if (spec.effect === 'LoseLease' && target.resource !== 'leases') return false
  if (target.isDryRun && writesAsAuthor(spec)) return false
  return exactSelectors.every((key) => spec[key] === undefined || spec[key] === target[key])
}

export function writesAsAuthor({ effect }: FaultRuleSpec): boolean {
  return effect === 'CompetingWrite' || effect === 'LoseLease'
}

export function firingsMax({ effect, nth, times }: FaultRuleSpec): number {
  return times ?? (nth !== undefined || effect === 'LoseLease' ? 1 : Number.POSITIVE_INFINITY)
}

/** `number` counts the matching requests from 1. The result depends on nothing else, so all API servers agree on it. */
export function firesOn({ nth = 1, share, seed = 1 }: FaultRuleSpec, number: number): boolean {
  if (number < nth) return false
  return share === undefined || seededRandom(Math.imul(seed, 0x9e3779b1) + Math.imul(number, 0x85ebca6b)).next() < share
}

/** A rule that ended every new watch would keep its client from ever working again, so it needs a count or a share to do that. */
export function endsOnlyOpenWatches({ effect, nth, times, share }: FaultRuleSpec): boolean {
  return (effect === 'CloseWatch' || effect === 'ExpireWatch') && (nth ?? times ?? share) === undefined
}
