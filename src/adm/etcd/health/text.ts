/** The clauses with which `status`, `etcd status`, the doctor and the dashboard describe a split, a fence, an alarm or a lost quorum. */
import { counted } from '../../../base/counted.js'
import { rejoinCommand } from '../../../storage/etcd/fence/records.js'
import type { EtcdAlarm, SplitSide } from './health.js'

export function splitText(split: readonly SplitSide[]): string {
  return `etcd is split into ${split.length} clusters, ${split.map(({ nodes }) => `one on ${nodes.join(', ')}`).join(' and ')}`
}

/** Says why a member that etcd's own tools restored is fenced. `endpoint` belongs to the other cluster. */
export function yieldedText(endpoint: string): string {
  return `it has restored data, while the cluster at ${endpoint} has kept its quorum`
}

/** Returns both ways to end the fence of such a member. */
export function yieldedAdvice(endpoint: string): string {
  return (
    `To return to that cluster, run "${rejoinCommand({ endpoint })}" on the restored host. ` +
    'To replace it with the restored data, which leaves its later writes behind, run "quorate etcd unfence" there.'
  )
}

export function alarmText(alarms: readonly EtcdAlarm[]): string {
  const each = [...new Set(alarms.map(({ alarm }) => alarm))].map(
    (kind) => `the alarm ${kind} on ${alarms.flatMap(({ member, alarm }) => (alarm === kind ? member : [])).join(', ')}`,
  )
  return `etcd rejects writes because of ${each.join(' and ')}`
}

export function runningMembersText(running: number, voters: number, needed: number): string {
  return `${running} of ${counted(voters, 'member')} running${running > 0 ? ' but without a leader' : ''}, ${needed} needed`
}
