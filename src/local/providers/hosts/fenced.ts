/** Finds a lab's hosts whose etcd cluster a restore or recovery has replaced. They stay unusable until the user lets them rejoin. */
import { QuorateError } from '../../../base/errors.js'
import { recoveryOf } from '../../../storage/etcd/fence/cluster-views.js'
import type { MemberView } from '../../../storage/etcd/fence/member-view.js'
import { rejoinCommand } from '../../../storage/etcd/fence/records.js'
import { replacementOf } from '../../../storage/etcd/fence/succession.js'
import { withPower } from './driver.js'
import { memberHosts } from './etcd-commands.js'
import type { Lab } from './lab.js'
import { hostMemberHealth } from './probes.js'

/** Throws QuorateError NodeFenced if the members that respond show that a running host must rejoin. */
export async function assertNoneFenced(lab: Lab): Promise<void> {
  if (lab.isNew || memberHosts(lab).length < 2) return
  const reports = await Promise.all((await withPower(memberHosts(lab), 'on')).map((host) => hostMemberHealth(lab, host)))
  const views = reports.flatMap(({ url, status, lineage }): MemberView[] => (status && lineage ? [{ url, ...status, ...lineage }] : []))
  const fenced: { node: string; url: string; endpoint: string }[] = []
  for (const { node, url } of reports) {
    const endpoint = endpointToRejoin(url, views)
    // A host that was reset has nothing to rejoin with.
    if (endpoint !== undefined && (await lab.host(node).has('/etc/kubernetes/pki/etcd/peer.crt'))) fenced.push({ node, url, endpoint })
  }
  if (fenced.length === 0) return
  const names = fenced.map(({ node }) => node).join(', ')
  const commands = fenced.map((each) => `  ${lab.command(`ssh ${each.node}`)} -- ${rejoinCommand(each)}`)
  const [first] = fenced
  if (first && fenced.every(({ url }) => hasYielded(url, views)))
    throw new QuorateError('NodeFenced', `these running hosts have restored etcd data, while the others have kept their quorum: ${names}`, {
      remedy: `To replace the cluster with the restored data, which leaves its later writes behind, run \`${lab.command(`ssh ${first.node}`)} -- quorate etcd unfence\`. Otherwise, let each restored host rejoin.\n${commands.join('\n')}`,
    })
  throw new QuorateError('NodeFenced', `a restore or recovery has replaced the etcd cluster of these running hosts: ${names}`, {
    remedy: `Let each host rejoin while the recovered host is running and reachable. The old data is kept. To use it instead, see \`quorate etcd unfence --help\`.\n${commands.join('\n')}`,
  })
}

function hasYielded(url: string, views: readonly MemberView[]): boolean {
  return views.some((view) => view.url === url && replacementOf(view.clusterId, views)?.hasYielded)
}

/** Returns a client URL of the cluster that the member at `url` must join, or undefined if it is not known to be replaced. */
export function endpointToRejoin(url: string, views: readonly MemberView[]): string | undefined {
  const own = views.find((view) => view.url === url)
  if (own) return replacementOf(own.clusterId, views)?.endpoint
  // An old member that starts without a quorum never responds, but the recovered cluster knows it.
  const current = views.filter(({ clusterId }) => !replacementOf(clusterId, views))
  const isListed = current.some(({ members }) => members.some(({ clientUrls }) => clientUrls.includes(url)))
  return isListed ? undefined : current.find((view) => recoveryOf([view])?.formerEndpoints.includes(url))?.url
}
