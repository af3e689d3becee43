import type { ResourceClaim } from '../../../api/types/resource-v1.js'
import type { Strategy } from '../strategy.js'

interface DeviceId {
  readonly driver?: string
  readonly pool?: string
  readonly device?: string
  readonly shareID?: string
}
const idOf = ({ driver, pool, device, shareID = '' }: DeviceId) => JSON.stringify([driver, pool, device, shareID])
const allocated = ({ status }: ResourceClaim) => (status?.allocation?.devices?.results ?? []).map(idOf)

/** Removes a device's status when the device is deallocated (KEP-4817). */
export const resourceClaimStrategy: Strategy<ResourceClaim> = {
  resource: { group: 'resource.k8s.io', resource: 'resourceclaims' },
  generation: 'none',
  prepareForStatusUpdate(claim, old) {
    const { status } = claim
    if (!status?.devices) return
    const gone = new Set(allocated(old))
    for (const id of allocated(claim)) gone.delete(id)
    status.devices = status.devices.filter((device) => !gone.has(idOf(device)))
    if (status.devices.length === 0) delete status.devices
  },
}
