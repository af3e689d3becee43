/** Extended resources that are backed by a DeviceClass (KEP-5004). */
import type { Pod } from '../types/core-v1.js'
import type { DeviceClass } from '../types/resource-v1.js'
import { deviceClassResourcePrefix } from '../well-known.js'

/** Returns the class's implicit resource name, and its extendedResourceName if set. */
export function resourcesOfClass({ metadata, spec }: DeviceClass): string[] {
  const { extendedResourceName } = spec
  return [`${deviceClassResourcePrefix}${metadata.name}`, ...(extendedResourceName ? [extendedResourceName] : [])]
}

/** Returns the extended resources that the scheduler's ResourceClaim provides to a pod. The node and device plugins do not count them. */
export function resourcesByClaim({ status }: Pod): ReadonlySet<string> {
  const mappings = status?.extendedResourceClaimStatus?.requestMappings
  return mappings ? new Set(mappings.map(({ resourceName }) => resourceName)) : none
}

const none: ReadonlySet<string> = new Set()
