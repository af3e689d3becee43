/** The clauses with which `status`, `etcd status`, the doctor and the dashboard describe a split, an alarm or a lost quorum. */
import { counted } from '../../../base/counted.js'
import type { EtcdAlarm, SplitSide } from './health.js'

export function splitText(split: readonly SplitSide[]): string {
  return `etcd is split into ${split.length} clusters, ${split.map(({ nodes }) => `one on ${nodes.join(', ')}`).join(' and ')}`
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
