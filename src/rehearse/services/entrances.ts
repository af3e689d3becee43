/**
 * Finds the ways by which clients reach only some pods of a workload. Its other replicas cannot take over there, so the number of ready
 * replicas does not show such an outage.
 */
import { groupBy } from '../../api/lists.js'
import type { Pod, Service } from '../../api/types/core-v1.js'
import { isHeadless } from '../../controllers/common/service-pods.js'
import { podIndexLabel, podNameLabel } from '../../controllers/statefulset/identity.js'
import type { ServiceCall } from '../../copy/copy.js'
import { type Inventory, isServing, nodeNameOf, type Workload } from '../inventory.js'
import { someOf } from '../phrases.js'
import type { Start } from '../play/simulation.js'
import { type Backends, backendsOf } from './backends.js'
import { callerIds } from './callers.js'
import { hasLocalTraffic } from './local-traffic.js'
import { selectsZone } from './ports.js'
import { isVoting } from './quorum-systems.js'

/** The StatefulSet controller gives each pod its own values of these labels. */
export const identityLabels: readonly string[] = [podNameLabel, podIndexLabel]
const excludedLabel = 'node.kubernetes.io/exclude-from-external-load-balancers'

export interface Entrance {
  /** NAMESPACE/NAME of the Service. */
  readonly key: string
  readonly workload: Workload
  /** The ready pods that can serve it. */
  readonly pods: readonly Pod[]
  /** The nodes through which clients must come, wherever the pods run. */
  readonly nodes?: readonly string[]
  /** The explanation of an outage without those pods. Undefined if an operator or the application can move it to another pod. */
  readonly outage: { readonly reason: string; readonly fix: string } | undefined
}

const namesOf = (pods: readonly Pod[]): string => someOf(pods.map(({ metadata }) => metadata.name ?? ''))
/** Services whose names differ only in their numbers are the addresses of a workload's members. */
const familyOf = ({ key, workload }: Pick<Entrance, 'key' | 'workload'>): string => `${workload.id} ${key.replace(/\d+/g, '')}`
const selectsIdentity = ({ spec }: Service): boolean => identityLabels.some((label) => spec?.selector?.[label] !== undefined)

export function entrancesOf(start: Pick<Start, 'inventory' | 'services'>, calls: readonly ServiceCall[]): Entrance[] {
  const { inventory } = start
  const backends = backendsOf(start)
  const ofOneWorkload = backends.flatMap(({ key, service, pods, workloads: [workload, other] }) =>
    workload && !other && pods.some(isServing) ? { key, service, workload, pods: pods.filter(isServing) } : [],
  )
  const addresses = memberAddresses(ofOneWorkload, backends)
  const selected = ofOneWorkload.filter((each) => !addresses.has(each))
  return [
    ...selected.flatMap((each) => [...bySelector(each, inventory), ...byLoadBalancer(each, inventory), ...byExternalIp(each, inventory)]),
    ...byPodName(ofOneWorkload, calls, inventory),
    ...byAlias(backends),
  ]
}

type Selected = Omit<Entrance, 'outage'> & { readonly service: Service }

function bySelector({ service, ...entrance }: Selected, inventory: Inventory): Entrance[] {
  const { key, workload, pods } = entrance
  const isPinned = selectsIdentity(service)
  if ((isHeadless(service) && !isPinned) || workload.kind === 'DaemonSet') return []
  const isFromTemplate = (pod: Pod): boolean => {
    const labels = inventory.controllerOf(pod)?.spec?.template?.metadata?.labels ?? {}
    return Object.keys(service.spec?.selector ?? {}).every((label) => label in labels)
  }
  // An operator can point its own Service at other pods. Clients expect the Service of a zone or of a voter to fail.
  const isFixed = isPinned || (pods.every(isFromTemplate) && !selectsZone(service) && !isVoting(workload))
  if (!isFixed || service.metadata.ownerReferences?.length) return [{ ...entrance, outage: undefined }]
  const [noun, pronoun] = pods.length > 1 ? ['pods', 'them'] : ['pod', 'it']
  const reason = `Service ${key} selects only the ${noun} ${namesOf(pods)}, and has no endpoint without ${pronoun}.`
  const fix = isPinned
    ? 'Let the Service select all replicas, or a label that the application or its operator moves to another one.'
    : 'Run several pods that the Service selects, with a topology spread constraint for exactly those.'
  return [{ ...entrance, outage: { reason, fix } }]
}

function byLoadBalancer({ service, ...entrance }: Selected, { nodes }: Inventory): Entrance[] {
  if (service.spec?.type !== 'LoadBalancer' || !hasLocalTraffic(service)) return []
  const pods = entrance.pods.filter((pod) => nodes.get(nodeNameOf(pod))?.metadata.labels?.[excludedLabel] === undefined)
  if (pods.length === 0 || pods.length === entrance.pods.length) return []
  const reason = `Service ${entrance.key} has externalTrafficPolicy: Local, and its other pods get no external traffic, because their nodes have the label ${excludedLabel}.`
  return [{ ...entrance, pods, outage: { reason, fix: 'Keep its pods off those nodes, or use externalTrafficPolicy: Cluster.' } }]
}

/** An address that is no node's own can be a virtual IP, which moves. */
function byExternalIp({ service: { spec }, ...entrance }: Selected, inventory: Inventory): Entrance[] {
  const { type, externalIPs = [] } = spec ?? {}
  const ownerOf = (ip: string): string | undefined =>
    [...inventory.nodes].find(([, { status }]) => status?.addresses?.some(({ address }) => address === ip))?.[0]
  const nodes = externalIPs.flatMap((ip) => ownerOf(ip) ?? [])
  if (type === 'LoadBalancer' || nodes.length === 0 || nodes.length < externalIPs.length) return []
  const reason = `The external IPs of Service ${entrance.key} belong to ${someOf([...new Set(nodes)])}, so clients outside the cluster cannot reach it.`
  return [{ ...entrance, nodes, outage: { reason, fix: 'Use a load balancer or a virtual IP, or add the addresses of other nodes.' } }]
}

/** An ExternalName Service can stand for one pod of a headless Service. If other replicas have one too, clients can use any. */
function byAlias(backends: readonly Backends[]): Entrance[] {
  const aliases = backends.flatMap(({ key, service }) => {
    const [, hostname, name, namespace] = /^([^.]+)\.([^.]+)\.([^.]+)\.svc\./.exec(service.spec?.externalName ?? '') ?? []
    const target = hostname ? backends.find((each) => each.key === `${namespace}/${name}`) : undefined
    const pod = target?.pods.find((each) => isServing(each) && each.metadata.name === hostname)
    const workload = pod && target?.workloads.find(({ pods }) => pods.includes(pod))
    return pod && workload && !service.metadata.ownerReferences?.length ? { key, workload, pods: [pod] } : []
  })
  const families = groupBy(aliases, familyOf)
  return [...families.values()]
    .flatMap((family) => (family.length === 1 ? family : []))
    .map((alias) => {
      const reason = `Service ${alias.key} is another name for only the pod ${namesOf(alias.pods)}.`
      return { ...alias, outage: { reason, fix: 'Let its externalName name a Service that fails over.' } }
    })
}

/** The members of a cluster name each other, a client that names several can use any, and a Job can run again. */
function byPodName(selected: readonly Selected[], calls: readonly ServiceCall[], inventory: Inventory): Entrance[] {
  const named = calls.filter(({ hostnames }) => hostnames?.length === 1)
  if (named.length === 0) return []
  const callerOf = callerIds(inventory)
  const byKey = new Map(selected.map(({ key, workload }) => [key, workload]))
  return named.flatMap((call) => {
    const { service: key, hostnames: [hostname] = [] } = call
    const workload = byKey.get(key)
    const pod = workload?.pods.find((each) => isServing(each) && each.metadata.name === hostname)
    const caller = callerOf(call)
    if (!workload || !pod || !caller || caller === workload.id || /^(?:Cron)?Job /.test(caller)) return []
    const reason = `The settings of ${caller} name only its pod ${hostname}.`
    return { key, workload, pods: [pod], outage: { reason, fix: 'Let that client name all replicas, or a Service that fails over.' } }
  })
}

/** Returns the Services of which each replica has one as its address, if clients can do without any one of them. */
function memberAddresses(selected: readonly Selected[], backends: readonly Backends[]): ReadonlySet<Selected> {
  const pinned = selected.filter(({ service }) => selectsIdentity(service))
  const addressesMembers = (family: readonly Selected[]): boolean => {
    const [{ service, workload }] = family as [Selected]
    if (family.length < workload.pods.length) return false
    if (isHeadless(service) || service.spec?.publishNotReadyAddresses || isVoting(workload)) return true
    const reachesSeveral = ({ pods, workloads }: Backends): boolean =>
      pods.length > 1 && workloads.length === 1 && workloads[0] === workload
    return backends.some((each) => reachesSeveral(each) && !isHeadless(each.service))
  }
  return new Set([...groupBy(pinned, familyOf).values()].filter(addressesMembers).flat())
}
