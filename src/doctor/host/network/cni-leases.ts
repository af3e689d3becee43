/** Checks the address leases of the host-local IPAM plugin, which keeps one file for each address in use. */
import { contains, parseCidr, parseIp } from '../../../api/ip.js'
import { isPodActive } from '../../../api/pods/pod-state.js'
import { sh } from '../../../base/shell-word.js'
import { resources } from '../../../client/resources.js'
import { visible } from '../../reads/read-object.js'
import type { HostProblem } from '../service-problem.js'
import type { CniFile } from './cni-setup.js'
import { type NodeContext, podCidrOf } from './node-context.js'

export async function leaseProblem({ name, view, node, api }: NodeContext, file: CniFile): Promise<HostProblem | undefined> {
  const plugin = file.plugins.find(({ type, ipam }) => ipam?.type === 'host-local' || type === 'flannel')
  const ranges = plugin?.ipam?.ranges?.[0] ?? [plugin?.ipam ?? {}]
  const [range] = ranges
  // flannel and Calico pass the Node's pod CIDR to host-local at run time.
  const subnet = range?.subnet?.includes('/') ? range.subnet : node && podCidrOf(node)
  const cidr = parseCidr(subnet ?? '')
  if (!plugin || !cidr || ranges.length !== 1) return undefined
  const directory = `${plugin.ipam?.dataDir ?? '/var/lib/cni/networks'}/${file.name}`
  const leases = (await view.list(directory)).filter((entry) => [parseIp(entry.name)].some((ip) => ip && contains(cidr, ip)))
  // The network address, the gateway and the broadcast address are never leased.
  const [first, last] = [
    parseIp(range?.rangeStart ?? '')?.value ?? cidr.first + 2n,
    parseIp(range?.rangeEnd ?? '')?.value ?? cidr.last - 1n,
  ]
  if (BigInt(leases.length) <= last - first) return undefined
  const pods = (api ? await visible(api, resources.pods) : []).filter((pod) => pod.spec?.nodeName === name && isPodActive(pod))
  const used = new Set(pods.flatMap(({ status }) => (status?.podIPs ?? []).map(({ ip }) => ip)))
  const stale = leases.filter((lease) => !used.has(lease.name))
  const cause = `the pod addresses of ${name} are exhausted: ${directory} has a lease for all ${leases.length} addresses of ${subnet}`
  if (stale.length === 0)
    return {
      cause,
      evidence: ['every lease belongs to a pod'],
      remedy: "Lower the kubelet's maxPods, or use a larger range for each node.",
      isLatent: true,
    }
  return {
    cause,
    evidence: [
      api ? `${stale.length} of the leases belong to no pod` : 'host-local does not release the leases of pods that the runtime has lost',
    ],
    remedy: 'Move away the leases whose pod sandbox no longer exists.',
    // A lease contains the ID of its sandbox.
    commands: [
      view.command(
        sh`cd ${directory} && ids=$(crictl pods -q) && grep -LF "$ids" [0-9]* | xargs -r mv -t "$(mktemp -d ../.stale-leases.XXXXXX)"`,
      ),
    ],
  }
}
