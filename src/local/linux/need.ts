/** The requirements that nodes with containers and whole hosts share. */
import { QuorateError } from '../../base/errors.js'
import { installAdvice, systemFamily } from '../../base/node/install-advice.js'

export interface Need {
  readonly cause: string
  /** The command that fixes the problem. */
  readonly remedy: string
}

/** The programs without which neither kind of host can boot. */
export const bootPrograms: readonly string[] = ['ip', 'mount', 'nsenter', 'pivot_root', 'unshare']

/** Throws a QuorateError that lists the needs, if there are any. `alternative` is appended to their remedies. */
export function rejectNeeds(problem: string, needs: readonly Need[], alternative: string): void {
  if (needs.length === 0) return
  const causes = needs.map(({ cause }) => `\n  - ${cause}`).join('')
  const remedies = needs.map(({ remedy }) => `\n  ${remedy}`).join('')
  throw new QuorateError('RuntimeMissing', `${problem}:${causes}`, { remedy: `To fix this:${remedies}${alternative}` })
}

/** Returns one need for all absent programs. `read` reads the machine's files. */
export function programNeeds(absent: readonly string[], read: (path: string) => string | undefined): Need[] {
  if (absent.length === 0) return []
  return [{ cause: `not installed: ${absent.join(', ')}`, remedy: installAdvice(systemFamily('linux', read), absent) }]
}

/** Returns a need if the machine's bridges bypass netfilter. */
export function bridgeFilterNeeds(exists: (path: string) => boolean): Need[] {
  if (exists('/proc/sys/net/bridge/bridge-nf-call-iptables')) return []
  const cause = 'the br_netfilter kernel module is not loaded, so Services, DNS and NetworkPolicies would not work between pods'
  return [{ cause, remedy: 'sudo modprobe br_netfilter' }]
}
