/** Builds the ResourceClaim for a pod's DRA-backed extended resources, and maps its requests to containers (KEP-5004). */
import { quantityValue } from '../../../api/quantity.js'
import type { Container, ContainerExtendedResourceRequest, Node, Pod } from '../../../api/types/core-v1.js'
import type { DeviceClass, DeviceRequest, ResourceClaim } from '../../../api/types/resource-v1.js'
import { isExtendedResource } from '../../../api/validation/resources.js'
import { deviceClassResourcePrefix, extendedClaimAnnotation } from '../../../api/well-known.js'
import type { PodInfo } from '../../cache/pod-info.js'
import { amountOf } from '../../cache/requests.js'

/** Returns the newest DeviceClass that provides an extended resource, if any (KEP-5004). */
export type ClassOfResource = (resource: string) => DeviceClass | undefined

export interface ExtendedClaim {
  readonly claim: ResourceClaim
  readonly mappings: readonly ContainerExtendedResourceRequest[]
}

/** A placeholder that cannot collide with a real name. The API server generates the actual one. */
const nameInMemory = '<extended-resources>'

/**
 * Returns a function that builds the claim for the extended resources missing from a node's allocatable, or undefined if the pod requests
 * no DRA-backed resources. The function returns undefined if the node needs no claim, and 'lacking' if a resource is unavailable there.
 * `uid` is the claim's placeholder UID.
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

/** Returns the UID of the pod that owns an extended resource claim, or an empty list for other claims. */
export function ownerOfExtendedClaim({ metadata }: ResourceClaim): string[] {
  if (metadata.annotations?.[extendedClaimAnnotation] !== 'true') return []
  return (metadata.ownerReferences ?? []).filter(({ controller }) => controller).map(({ uid }) => uid)
}

interface Part {
  readonly requests: readonly DeviceRequest[]
  readonly mappings: readonly ContainerExtendedResourceRequest[]
}

/** One container's request for a resource. */
interface Share {
  /** The container's index, counting init containers first. */
  readonly place: number
  readonly container: Container
  readonly count: number
  /** The name of the device request, if the container gets its own. */
  readonly request: string
}

/**
 * Builds the device requests for one resource. Containers and sidecars get their own devices. An init container reuses the devices of
 * containers that start after it. Init containers run sequentially, so they share one extra request for the largest shortfall.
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

/** Returns the later containers whose devices an init container can reuse, and how many more devices it needs. */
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
