/** Evaluates device binding conditions, which a driver must set in the ResourceClaim's status before the pod is bound (KEP-5007). */
import type { DeviceRequestAllocationResult, ResourceClaim } from '../../../api/types/resource-v1.js'
import { QuorateError } from '../../../base/errors.js'

/** Returns whether any allocated device has binding conditions. */
export function hasConditions({ status }: ResourceClaim): boolean {
  return status?.allocation?.devices?.results?.some(({ bindingConditions }) => bindingConditions?.length) ?? false
}

/** Returns whether all binding conditions are True. Throws if a failure condition is True. */
export function isPrepared({ metadata, status }: ResourceClaim): boolean {
  const results = status?.allocation?.devices?.results ?? []
  return results.every((result) => {
    const { bindingConditions = [], bindingFailureConditions = [] } = result
    if (bindingConditions.length === 0) return true
    const conditions = status?.devices?.find((each) => isSame(each, result))?.conditions ?? []
    const whenTrue = (wanted: string) => conditions.find((each) => each.type === wanted && each.status === 'True')
    const [failure] = bindingFailureConditions.flatMap((wanted) => whenTrue(wanted) ?? [])
    if (failure) {
      const why = `reason=${failure.reason}, message=${JSON.stringify(failure.message)}`
      throw new QuorateError('DevicesNotBound', `device binding failed: claim=${metadata.name}, ${why}`)
    }
    return bindingConditions.every(whenTrue)
  })
}

function isSame(
  a: Pick<DeviceRequestAllocationResult, 'driver' | 'pool' | 'device' | 'shareID'>,
  b: DeviceRequestAllocationResult,
): boolean {
  return a.driver === b.driver && a.pool === b.pool && a.device === b.device && a.shareID === b.shareID
}

/** Returns whether device binding failed or timed out, so that the claim needs a new allocation. */
export function hasBindingFailed(claim: ResourceClaim, nowMs: number, timeoutMs: number): boolean {
  try {
    const since = claim.status?.allocation?.allocationTimestamp
    return !isPrepared(claim) && since !== undefined && Date.parse(since) + timeoutMs < nowMs
  } catch {
    return true
  }
}
