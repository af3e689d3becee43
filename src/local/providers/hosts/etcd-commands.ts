/** Finds the hosts of a lab's etcd members, and runs maintenance commands on them. */
import { memberManifestPath } from '../../../adm/etcd/own-member.js'
import { QuorateError } from '../../../base/errors.js'
import { withCurrentProbes } from '../../../manifests/etcd.js'
import type { Progress } from '../../config/options.js'
import { type Host, withPower } from './driver.js'
import { inTurn, type Lab } from './lab.js'

export const commandTimeoutMs = 600_000

export function memberHosts(lab: Lab): Host[] {
  return lab.hosts(lab.state.store === 'external' ? 'etcd' : 'control-plane')
}

/** Returns the running hosts that have a member. In a `--no-init` lab, the user may have set up only some. */
export async function runningMembers(lab: Lab): Promise<[Host, ...Host[]]> {
  const members: Host[] = []
  for (const host of await withPower(memberHosts(lab), 'on'))
    if (lab.state.init || (await host.exec(['test', '-f', '/etc/kubernetes/pki/etcd/peer.crt'])).code === 0) members.push(host)
  const [first, ...others] = members
  if (first) return [first, ...others]
  throw new QuorateError('EtcdUnreachable', `no running host of cluster "${lab.state.name}" has an etcd member`, {
    remedy: `Run \`quorate up ${lab.state.name}\` first${lab.state.init ? '' : `, and create the cluster with \`${lab.distribution.installer} init\``}.`,
  })
}

export function runEtcd(host: Host, ...args: readonly string[]): Promise<string> {
  return host.must(inTurn('quorate', ['etcd', ...args]), { timeoutMs: commandTimeoutMs })
}

/** Reports the command's tagged lines, which say where the old data is. The others give next steps that the caller takes itself. */
export async function runStep(host: Host, progress: Progress, ...args: readonly string[]): Promise<void> {
  for (const line of (await runEtcd(host, ...args)).split('\n')) if (line.startsWith('[')) progress.done(`${host.name}: ${line}`)
}

/** Updates the etcd probes of an earlier release. That restarts the member, so pass only hosts that have just booted. */
export async function updateEtcdProbes(lab: Lab, booted: readonly string[]): Promise<void> {
  for (const host of lab.hosts('control-plane').filter(({ name }) => booted.includes(name))) {
    const { code, stdout } = await host.exec(['cat', memberManifestPath])
    const current = withCurrentProbes(stdout)
    if (code === 0 && current !== stdout) await host.write(memberManifestPath, current, 0o600)
  }
}
