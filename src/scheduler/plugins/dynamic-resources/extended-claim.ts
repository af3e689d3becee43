/**
 * The ResourceClaim that the scheduler makes for a pod whose extended resources are devices (KEP-5004): what it asks for, and which of its
 * requests serves which container. Pure.
 */
import { quantityValue } from '../../../api/quantity.js'
import type { Container, ContainerExtendedResourceRequest, Node, Pod } from '../../../api/types/core-v1.js'
import type { DeviceRequest, ResourceClaim } from '../../../api/types/resource-v1.js'
import { isExtendedResource } from '../../../api/validation/resources.js'
import { deviceClassResourcePrefix, extendedClaimAnnotation } from '../../../api/well-known.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { amountOf } from '../../cache/requests.js'
import type { ClassOfResource } from './devices.js'

export interface ExtendedClaim {
  readonly claim: ResourceClaim
  readonly mappings: readonly ContainerExtendedResourceRequest[]
}

/** Until the API server gives it a name it has one that no other claim can have. */
const nameInMemory = '<extended-resources>'

/**
 * The claim that a pod needs on a node: for what the node does not count itself. undefined: none there, 'lacking': nobody gives one of the
 * resources there. Gives back undefined for a pod whose resources are no devices anywhere. `uid` is the claim's until the API server
 * gives it another.
 */
export function extendedClaims(
  { pod, requests }: PodInfo,
  classOf: ClassOfResource,
  uid: string,
): ((node: Node) => ExtendedClaim | 'lacking' | undefined) | undefined {
  const wanted = [...(requests.scalars?.keys() ?? [])].filter(mayBeDevice).sort()
  if (!wanted.some(classOf)) return undefined
  const made = new Map<string, ExtendedClaim>()
  return ({ status }) => {
    const allocatable = status?.allocatable ?? {}
    const missing = wanted.filter((resource) => amountOf(resource, allocatable[resource] ?? '0') === 0)
    const given = missing.filter(classOf)
    if (missing.some((resource) => allocatable[resource] === undefined && !given.includes(resource))) return 'lacking'
    if (given.length === 0) return undefined
    const key = given.join()
    let claim = made.get(key)
    if (!claim) made.set(key, (claim = claimFor(pod, given, classOf, uid)))
    return claim
  }
}

const mayBeDevice = (resource: string) => isExtendedResource(resource) || resource.startsWith(deviceClassResourcePrefix)

function claimFor(pod: Pod, resources: readonly string[], classOf: ClassOfResource, uid: string): ExtendedClaim {
  const { name = '', namespace, uid: owner = '' } = pod.metadata
  const parts = resources.map((resource) => partFor(resource, classOf(resource)?.metadata.name ?? '', pod))
  const requests = parts.flatMap((part) => part.requests).sort((a, b) => (a.name < b.name ? -1 : 1))
  const claim: ResourceClaim = {
    metadata: {
      namespace,
      uid,
      name: nameInMemory,
      generateName: `${name}-extended-resources-`,
      annotations: { [extendedClaimAnnotation]: 'true' },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name, uid: owner, controller: true }],
    },
    spec: { devices: { requests } },
  }
  return { claim, mappings: parts.flatMap((part) => part.mappings) }
}

/** Uids of the pods that a claim was made for in this way: none or one. */
export function ownerOfExtendedClaim({ metadata }: ResourceClaim): string[] {
  if (metadata.annotations?.[extendedClaimAnnotation] !== 'true') return []
  return (metadata.ownerReferences ?? []).filter(({ controller }) => controller).map(({ uid }) => uid)
}

interface Part {
  readonly requests: readonly DeviceRequest[]
  readonly mappings: readonly ContainerExtendedResourceRequest[]
}

/** What one container asks for of a resource. */
interface Share {
  /** Among the pod's containers, those that initialize it before the others. */
  readonly place: number
  readonly container: Container
  readonly count: number
  /** What a request of its own is called. */
  readonly request: string
}

/**
 * Containers that run side by side have devices of their own. One that only initializes the pod uses those of the containers that start
 * after it, and more only where these are too few: as such containers run one after the other, the one that lacks most has enough for all.
 */
function partFor(resource: string, deviceClassName: string, { spec }: Pod): Part {
  const initial = spec?.initContainers ?? []
  const shares = [...initial, ...(spec?.containers ?? [])].flatMap((container, place): Share[] => {
    const requests = container.resources?.requests ?? {}
    const count = quantityValue(requests[resource])
    if (count === 0) return []
    return [{ place, container, count, request: `container-${place}-request-${Object.keys(requests).sort().indexOf(resource)}` }]
  })
  const isPassing = ({ place, container }: Share) => place < initial.length && container.restartPolicy !== 'Always'
  const staying = shares.filter((share) => !isPassing(share))
  const passing = shares.filter(isPassing).map((share) => ({ ...share, ...borrow(share, staying) }))
  const most = passing.reduce<Share | undefined>((best, each) => (each.count > (best?.count ?? 0) ? each : best), undefined)
  const mapping = ({ container }: Share, { request }: Share) => {
    return { containerName: container.name, resourceName: resource, requestName: request }
  }
  return {
    requests: [...(most ? [most] : []), ...staying].map(({ request: name, count }) => {
      return { name, exactly: { deviceClassName, allocationMode: 'ExactCount', count } }
    }),
    mappings: [
      ...staying.map((share) => mapping(share, share)),
      ...passing.flatMap((share) => [...share.from, ...(share.count > 0 && most ? [most] : [])].map((of) => mapping(share, of))),
    ],
  }
}

/** Whose devices a container can use before they do, and how many it lacks then. */
function borrow({ place, count }: Share, staying: readonly Share[]): { readonly from: readonly Share[]; readonly count: number } {
  const from: Share[] = []
  let lacking = count
  for (const share of staying) {
    if (lacking <= 0) break
    if (share.place < place) continue
    from.push(share)
    lacking -= share.count
  }
  return { from, count: Math.max(0, lacking) }
}
