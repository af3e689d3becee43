/** Finds the workloads that provide the cluster's network: CoreDNS, kube-proxy and the pod network. */
import { isPodActive } from '../../../../api/pods/pod-state.js'
import type { DaemonSet, Deployment } from '../../../../api/types/apps-v1.js'
import type { Container, Node, Pod, PodSpec } from '../../../../api/types/core-v1.js'
import { osLabel } from '../../../../api/well-known.js'
import { targetNode } from '../../../../controllers/daemonset/daemon-pods.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { networkSubject, specSubject, type Subject, subjectOf, subjectText } from '../../../objects/subject.js'
import { entriesIn, inNamespace } from '../../../objects/lookups.js'

export interface Addon {
  readonly role: 'dns' | 'proxy' | 'network'
  readonly subject: Subject
  readonly object: Deployment | DaemonSet
  readonly spec: PodSpec
  readonly container: Container
  readonly pods: readonly Pod[]
}

export const dnsServiceSubject: Subject = { kind: 'Service', namespace: 'kube-system', name: 'kube-dns' }

/** Returns the add-ons, or only those with one role. Throws if their usual kind of workload is unknown. */
export async function addonsOf(cluster: Snapshot, role?: Addon['role']): Promise<readonly Addon[]> {
  const required = role === 'dns' ? { deployments: cluster.deployments } : { daemonSets: cluster.daemonSets }
  return addonsAmong(cluster, { ...cluster.known, ...required }).filter((addon) => role === undefined || addon.role === role)
}

/** Returns the add-ons among the known workloads. */
export function addonsAmong({ pods, ownerText }: Snapshot, { deployments, daemonSets }: Snapshot['known']): readonly Addon[] {
  return entriesIn<Addon['object']>({ Deployment: deployments, DaemonSet: daemonSets }).flatMap(({ subject, object }) => {
    const spec = object.spec?.template.spec
    const container = spec?.containers.find(({ name }) => name === 'coredns' || name === 'kube-proxy') ?? spec?.containers[0]
    const role = spec && container && !object.metadata.deletionTimestamp ? roleOf(subject, spec, container) : undefined
    if (!spec || !container || !role) return []
    const own = inNamespace(pods, subject.namespace).filter((pod) => isPodActive(pod) && ownerText(pod) === subjectText(subject))
    return [{ role, subject, object, spec, container, pods: own }]
  })
}

function roleOf({ kind, namespace, name }: Subject, spec: PodSpec, container: Container): Addon['role'] | undefined {
  if (spec.nodeSelector?.[osLabel] === 'windows') return undefined
  if (namespace === 'kube-system' && container.name === 'coredns') return 'dns'
  if (kind !== 'DaemonSet') return undefined
  if (namespace === 'kube-system' && name.startsWith('kube-proxy')) return 'proxy'
  return bringsNetwork(spec) ? 'network' : undefined
}

/**
 * Network plugins put their configuration and binaries on the node, whatever their name is. Weave Net mounts all of /etc and /opt, so only
 * the names of its volumes show their purpose.
 */
export const bringsNetwork = ({ hostNetwork, volumes = [] }: PodSpec): boolean =>
  Boolean(hostNetwork) &&
  volumes.some(({ name, hostPath }) => hostPath && (/\/cni(\/|$)/.test(hostPath.path) || /^cni-(conf|bin)/.test(name)))

/** Returns the product of an add-on that provides a complete pod network, unlike Multus or a service mesh's plugin. */
export function productOf({ role, subject }: Addon): string | undefined {
  return role === 'network' ? /quorate|flannel|canal|kindnet|kube-router|calico|cilium|weave|antrea/.exec(subject.name)?.[0] : undefined
}

/** Returns whether the add-on takes pod addresses from the Node's `spec.podCIDR`. The others allocate addresses themselves. */
export const usesPodCidr = (addon: Addon): boolean => /quorate|flannel|canal|kindnet|kube-router/.test(productOf(addon) ?? '')

export const isQuorateImage = ({ container }: Addon): boolean => container.image?.startsWith('quorate/') ?? false

export const argvOf = ({ container }: Addon): readonly string[] => [...(container.command ?? []), ...(container.args ?? [])]

export const podOn = ({ pods }: Addon, node: string): Pod | undefined => pods.find((pod) => targetNode(pod) === node)

/** Returns whether the node runs Linux containers. Simulated nodes, and nodes that a cloud provider manages entirely, need no add-ons. */
export function needsAddons({ metadata, status }: Node): boolean {
  return (
    /^(containerd|cri-o|docker)/.test(status?.nodeInfo?.containerRuntimeVersion ?? '') &&
    status?.nodeInfo?.operatingSystem !== 'windows' &&
    !['auto', 'fargate'].includes(metadata.labels?.['eks.amazonaws.com/compute-type'] ?? '')
  )
}

/** Returns the subjects that a fault of the add-on explains: the failures of its pods, and the lack of its service. */
export function affectedBy({ role, subject, pods: all }: Addon, pods: readonly Pod[] = all): readonly Subject[] {
  const nodes = pods.flatMap((pod) => targetNode(pod) ?? [])
  return [subject, ...pods.map((pod) => specSubject(subjectOf('Pod', pod))), ...servedBy(role, nodes)]
}

/** Returns the subjects that stand for the service of an add-on on these nodes. */
export function servedBy(role: Addon['role'], nodes: readonly string[]): readonly Subject[] {
  if (role === 'dns') return [dnsServiceSubject]
  return nodes.flatMap((node) => [networkSubject('Traffic', node), ...(role === 'network' ? [networkSubject('NetworkAgent', node)] : [])])
}
