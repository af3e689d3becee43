/** Writes and undoes the allocations and reservations of ResourceClaims. */
import type { Pod } from '../../../api/types/core-v1.js'
import type { AllocationResult, ResourceClaim } from '../../../api/types/resource-v1.js'
import { hasReason, ignoreNotFound } from '../../../api/status.js'
import { allocationFinalizer } from '../../../api/well-known.js'
import { timestamp } from '../../../base/clock.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import type { PluginDeps } from '../../config/plugin-deps.js'
import type { PodInfo } from '../../cache/pod-info.js'
import type { ExtendedClaim } from './extended-claim.js'

const triesMax = 5

/** Reserves the claim for the pod and returns the updated claim. `allocation` is undefined if the claim is already allocated. */
export async function writeClaim(
  claim: ResourceClaim,
  allocation: AllocationResult | undefined,
  pod: PodInfo,
  { client, clock }: Pick<PluginDeps, 'client' | 'clock'>,
): Promise<ResourceClaim> {
  const claims = client.resource<ResourceClaim>(resources.resourceClaims)
  const { namespace = '', name = '', uid } = claim.metadata
  let current = claim
  for (let tries = 1; ; tries++) {
    try {
      if (allocation && !current.metadata.finalizers?.includes(allocationFinalizer)) {
        const finalizers = [...(current.metadata.finalizers ?? []), allocationFinalizer]
        current = await claims.update({ ...current, metadata: { ...current.metadata, finalizers } })
      }
      const reservedFor = current.status?.reservedFor ?? []
      if (!allocation && reservedFor.some((each) => each.uid === pod.uid)) return current
      return await claims.updateStatus({
        ...current,
        status: {
          ...current.status,
          ...(allocation ? { allocation: { ...allocation, allocationTimestamp: timestamp(clock.now()) } } : {}),
          reservedFor: [...reservedFor, { resource: 'pods', name: pod.name, uid: pod.uid }],
        },
      })
    } catch (error) {
      if (!hasReason(error, 'Conflict') || tries >= triesMax) throw error
      current = await claims.get(namespace, name)
      if (current.metadata.uid !== uid || (allocation && current.status?.allocation)) throw error
    }
  }
}

export async function deallocate(claim: ResourceClaim, client: Client): Promise<void> {
  const { allocation: _, reservedFor: _reservedFor, devices: _devices, ...status } = claim.status ?? {}
  await client.resource<ResourceClaim>(resources.resourceClaims).updateStatus({ ...claim, status })
}

/** Removes the pod from status.reservedFor. The claim keeps its allocation. */
export async function withdrawReservation({ metadata }: ResourceClaim, pod: PodInfo, client: Client): Promise<void> {
  const body = { metadata: { uid: metadata.uid }, status: { reservedFor: [{ $patch: 'delete', uid: pod.uid }] } }
  await client
    .resource<ResourceClaim>(resources.resourceClaims)
    .patch(metadata.namespace ?? '', metadata.name ?? '', { type: 'strategic', body }, { subresource: 'status' })
}

/** Creates an extended resource claim, without its placeholder name and UID. */
export async function createClaim({ claim }: ExtendedClaim, client: Client): Promise<ResourceClaim> {
  const { name: _, uid: _uid, ...metadata } = claim.metadata
  return client.resource<ResourceClaim>(resources.resourceClaims).create({ ...claim, metadata })
}

/** Writes the mapping from containers to device requests to the pod's status, for the kubelet. */
export async function patchExtendedResourceClaimStatus(
  pod: PodInfo,
  { mappings }: ExtendedClaim,
  claim: ResourceClaim,
  client: Client,
): Promise<void> {
  const extendedResourceClaimStatus = { requestMappings: mappings, resourceClaimName: claim.metadata.name }
  const body = { metadata: { uid: pod.uid }, status: { extendedResourceClaimStatus } }
  await client.resource<Pod>(resources.pods).patch(pod.namespace, pod.name, { type: 'strategic', body }, { subresource: 'status' })
}

/** Removes the finalizer from an unused claim and deletes it. A missing claim is ignored. */
export async function deleteClaim({ metadata }: ResourceClaim, client: Client): Promise<void> {
  const claims = client.resource<ResourceClaim>(resources.resourceClaims)
  const { namespace = '', name = '', uid } = metadata
  const body = { metadata: { uid, [`$deleteFromPrimitiveList/finalizers`]: [allocationFinalizer] } }
  const patched = await ignoreNotFound(claims.patch(namespace, name, { type: 'strategic', body }))
  if (patched) await ignoreNotFound(claims.delete(namespace, name, uid === undefined ? {} : { preconditions: { uid } }))
}
