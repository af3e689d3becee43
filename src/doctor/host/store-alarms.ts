import { sh } from '../../base/shell-word.js'
import type { Check, Finding } from '../check.js'
import { processSubject } from '../subject.js'
import type { Hosts } from './host.js'

/** A store with an alarm still serves reads, so the API servers stay ready while every write fails. */
export const storeAlarms: Check<Hosts> = {
  id: 'store-alarms',
  area: 'control-plane',
  title: 'a store that has exceeded its quota or reports corrupt data',
  async run(hosts) {
    const alarms = (await hosts.storeAlarms?.()) ?? []
    return [...new Set(alarms.map(({ alarm }) => alarm))].map((kind) => ({
      ...explanation(kind, hosts.cluster),
      about: [processSubject('store')],
      evidence: alarms.filter(({ alarm }) => alarm === kind).map(({ member }) => `member ${member} has the alarm ${kind}`),
    }))
  },
}

function explanation(alarm: string, cluster: string | undefined): Pick<Finding, 'cause' | 'remedy'> {
  const target = cluster === undefined ? '' : sh` -c ${cluster}`
  const command = (...words: string[]) => sh`quorate etcd ${words}` + target
  if (alarm !== 'NOSPACE')
    return {
      cause: `the store reports the alarm ${alarm}`,
      remedy: `See docs/etcd.md for the recovery steps, and check the members: ${command('status')}`,
    }
  return {
    cause: 'the store has exceeded its quota and rejects writes',
    remedy: `Delete objects that you do not need, or raise the quota (docs/etcd.md). Then run: ${command('defrag')} && ${command('alarm', 'disarm')}`,
  }
}
