/** Finds out what is installed on each host, and which cluster it belongs to. It changes nothing. */
import { QuorateError } from '../../../base/errors.js'
import { unfinishedSetupPath } from '../../machine/unfinished.js'
import { forAll, type Hosts, must } from './commands.js'
import type { HostEntry } from './hosts-file.js'
import { type ClusterIdentity, identityOf } from './identity.js'
import type { Remote } from './remote.js'

export interface HostState {
  readonly host: HostEntry
  /** The output of `quorate version -o json`. */
  readonly version: string
  /** Whether `init` or `join` has finished. */
  readonly isNode: boolean
  readonly isControlPlane: boolean
  readonly hasUnfinishedInit: boolean
  readonly hasEtcdData: boolean
  /** It has no CA if the host belongs to no cluster. */
  readonly cluster: ClusterIdentity
}

/** A cluster with its own certificatesDir has its CA only in the kubeconfig files. */
const probeScript = `quorate version -o json 2>/dev/null || echo none
test -e /etc/kubernetes/kubelet.conf && test ! -e ${unfinishedSetupPath} && echo node || echo none
test -e /etc/kubernetes/admin.conf && test ! -e ${unfinishedSetupPath} && echo control-plane || echo none
grep -qs '"command":"init"' ${unfinishedSetupPath} && echo unfinished-init
test -e /var/lib/etcd/member && echo etcd-data
field() { sed -n "s/^ *$1: *//p" /etc/kubernetes/admin.conf /etc/kubernetes/kubelet.conf 2>/dev/null | head -n 1; }
echo "server=$(field server)"
echo "ca=$(base64 -w 0 /etc/kubernetes/pki/ca.crt 2>/dev/null || field certificate-authority-data)"`

/** Returns the states in the order of `hosts`. Throws HostFailed if any host cannot be reached. */
export async function statesOf(hosts: readonly HostEntry[], deps: Hosts): Promise<HostState[]> {
  const states = new Map<HostEntry, HostState>()
  await forAll(hosts, async (host) => {
    const { stdout } = await must(deps.remotes.get(host.name) as Remote, ['sh', '-c', probeScript], deps, { quiet: true })
    states.set(host, parseState(host, stdout))
  })
  return hosts.flatMap((host) => states.get(host) ?? [])
}

/** A login script can print lines of its own, so none is found by its position. */
function parseState(host: HostEntry, output: string): HostState {
  const lines = output.split('\n')
  const valueOf = (key: string) => lines.findLast((line) => line.startsWith(`${key}=`))?.slice(key.length + 1) || undefined
  return {
    host,
    version: lines.findLast((line) => line.startsWith('{')) ?? '',
    isNode: lines.includes('node'),
    isControlPlane: lines.includes('control-plane'),
    hasUnfinishedInit: lines.includes('unfinished-init'),
    hasEtcdData: lines.includes('etcd-data'),
    cluster: identityOf(valueOf('server'), Buffer.from(valueOf('ca') ?? '', 'base64').toString()),
  }
}

/** Returns the error for hosts that belong to another cluster than `meant`. */
export function otherCluster(states: readonly HostState[], meant: string, remedy: string): QuorateError {
  const names = states.map(({ host }) => `${host.name} (${host.address})`).join(', ')
  const verb = states.length === 1 ? 'belongs' : 'belong'
  return new QuorateError('ClusterDiffers', `${names} ${verb} to another cluster than ${meant}. No host was changed`, { remedy })
}
