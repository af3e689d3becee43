/** Resolves a pod's ResourceClaims and each container's requests (KEP-4381, and KEP-5004 for extended resources). */
import type { AnyContainer } from '../../api/pods/containers.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { ResourceClaim } from '../../api/types/resource-v1.js'

export interface PodClaim {
  /** The name in spec.resourceClaims, or '' for the scheduler's extended resource claim. */
  readonly entry: string
  readonly name: string
  /** Whether the claim was generated from a template, in which case the pod must own it. */
  readonly isMade: boolean
}

/** Returns the pod's claims, skipping entries that need none. Throws if a claim has not been generated yet. */
export function claimsOf({ metadata, spec, status }: Pod): PodClaim[] {
  const claims: PodClaim[] = []
  for (const { name: entry, resourceClaimName } of spec?.resourceClaims ?? []) {
    const made = status?.resourceClaimStatuses?.find(({ name }) => name === entry)
    if (!resourceClaimName && !made) throw new Error(`pod "${metadata.namespace}/${metadata.name}": ResourceClaim not created yet`)
    const name = resourceClaimName ?? made?.resourceClaimName
    if (name) claims.push({ entry, name, isMade: !resourceClaimName })
  }
  const extended = status?.extendedResourceClaimStatus
  return extended ? [...claims, { entry: '', name: extended.resourceClaimName, isMade: false }] : claims
}

/** Returns the names of the claim's requests that a container uses. '' means all requests. */
export function requestsOf(pod: Pod, container: AnyContainer, { entry }: PodClaim): string[] {
  const { claims = [] } = ('resources' in container ? container.resources : undefined) ?? {}
  if (entry !== '') return claims.filter(({ name }) => name === entry).map(({ request = '' }) => request)
  const mappings = pod.status?.extendedResourceClaimStatus?.requestMappings ?? []
  return mappings.filter(({ containerName }) => containerName === container.name).map(({ requestName }) => requestName)
}

/** Returns why the pod may not use the claim, or undefined if it may. */
export function claimUseError({ metadata }: Pod, { name, isMade }: PodClaim, claim: ResourceClaim): string | undefined {
  const { uid } = metadata
  const owner = claim.metadata.ownerReferences?.find(({ controller }) => controller)
  if (isMade && owner?.uid !== uid)
    return `ResourceClaim ${metadata.namespace}/${name} was not created for Pod ${metadata.namespace}/${metadata.name} (Pod is not owner)`
  if (!claim.status?.reservedFor?.some((consumer) => consumer.uid === uid))
    return `pod ${metadata.name} (${uid}) is not allowed to use ResourceClaim ${name} (${claim.metadata.uid})`
  return claim.status.allocation ? undefined : `ResourceClaim ${name}: not allocated`
}
