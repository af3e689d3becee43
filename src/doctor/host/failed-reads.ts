/** Notes each read of a host that fails, so that it counts in the verdict even if a check continues without it. */
import type { Check } from '../findings/check.js'
import { type Examination, examine } from '../findings/examination.js'
import { clipped } from '../objects/text.js'
import type { Hosts } from './host.js'
import { machines } from './machines.js'
import { watchedView } from './view.js'

/** Returns the examination of the hosts. It is incomplete if a host was inaccessible or a read has failed. */
export async function examineWatched(checks: readonly Check<Hosts>[], all: Hosts): Promise<Examination> {
  const failures = new Set<string>()
  const hosts = all.hosts.map((host) => ({
    ...host,
    view: host.view && watchedView(host.view, (why) => failures.add(`${host.node}: ${why}`)),
  }))
  const examination = await examine(checks, { ...all, hosts })
  return {
    ...examination,
    notChecked: [...examination.notChecked, ...[...failures].sort().map((why) => ({ check: machines.id, why: clipped(why) }))],
    isIncomplete: examination.isIncomplete || failures.size > 0 || hosts.some(({ accessError }) => accessError),
  }
}
