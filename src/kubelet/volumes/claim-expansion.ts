/** Performs the node's part of a PVC expansion, and reports its progress in the PVC's status (KEP-1790). */
import { withConditionInPlace } from '../../api/conditions.js'
import { quantityValue } from '../../api/quantity.js'
import type { PersistentVolumeClaim, PersistentVolumeClaimStatus } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { GrpcError, grpcCode } from '../../base/node/grpc/status.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { Claimed } from './claims.js'
import { mayStillRun } from './csi/driver.js'

const errorCondition = 'NodeResizeError'
/** The resizer sets it if the driver needs no call on the nodes. */
const notRequiredAnnotation = 'volume.kubernetes.io/node-expansion-not-required'
const resizeConditions: ReadonlySet<string> = new Set(['FileSystemResizePending', 'Resizing', 'ControllerResizeError', errorCondition])
/** With these codes, a driver reports that a retry with the same size cannot succeed. */
const infeasibleCodes: ReadonlySet<number> = new Set([grpcCode.invalidArgument, grpcCode.outOfRange, grpcCode.notFound])

/** Calls `expand` if the PVC is waiting for the node, and throws its error. Returns the size that the volume then has on this node. */
export async function expandClaimed(
  { client, clock }: { readonly client: Client; readonly clock: Clock },
  claimed: Claimed,
  expand: (bytes: number) => Promise<void>,
  bytesOnNode: number | undefined,
): Promise<number> {
  const storage = dueSize(claimed)
  if (storage === undefined) return followOtherNode(claimed.claim, expand, bytesOnNode)
  let { claim } = claimed
  if (stepOf(claim) === 'NodeResizePending') claim = await patchStatus(client, claim, inStep('NodeResizeInProgress'))
  try {
    await expand(quantityValue(storage))
  } catch (error) {
    if (!mayStillRun(error)) await patchStatus(client, claim, failedStatus(claim, storage, error, clock.now()))
    throw error
  }
  const conditions = (claim.status?.conditions ?? []).filter(({ type }) => !resizeConditions.has(type))
  await patchStatus(client, claim, { capacity: { storage }, conditions, ...inStep(null) })
  return quantityValue(storage)
}

/** The first node that expands a ReadWriteMany volume completes the PVC's status, but every node that has mounted it needs the call. */
async function followOtherNode(
  { metadata, spec, status }: PersistentVolumeClaim,
  expand: (bytes: number) => Promise<void>,
  bytesOnNode: number | undefined,
): Promise<number> {
  const bytes = quantityValue(status?.capacity?.storage)
  const needsEveryNode = spec?.accessModes?.includes('ReadWriteMany') && metadata.annotations?.[notRequiredAnnotation] === undefined
  if (needsEveryNode && bytesOnNode !== undefined && bytes > bytesOnNode) await expand(bytes)
  return bytes
}

/** Returns the size that the node must expand the volume to, or undefined if it is not the node's turn. */
function dueSize({ claim, persistent }: Claimed): string | undefined {
  const capacity = persistent.spec?.capacity?.storage
  if (quantityValue(capacity) <= quantityValue(claim.status?.capacity?.storage)) return undefined
  const [step, allocated] = [stepOf(claim), claim.status?.allocatedResources?.storage]
  // An old resizer reports neither, and only enlarges the PV.
  if (step === undefined && allocated === undefined) return capacity
  return step === 'NodeResizePending' || step === 'NodeResizeInProgress' ? (allocated ?? capacity) : undefined
}

/** NodeResizeInfeasible hands the PVC back to the resizer, which can then accept a smaller request. */
function failedStatus(claim: PersistentVolumeClaim, storage: string, error: unknown, nowMs: number): PersistentVolumeClaimStatus {
  const { conditions = [] } = claim.status ?? {}
  const isAbandoned =
    conditions.some(({ type }) => type === errorCondition) &&
    quantityValue(claim.spec?.resources?.requests?.storage) !== quantityValue(storage)
  const isInfeasible = isAbandoned || (error instanceof GrpcError && infeasibleCodes.has(error.code))
  const condition = { type: errorCondition, status: 'True', message: `failed to expand pvc with ${messageOf(error)}` }
  return {
    conditions: withConditionInPlace(conditions, condition, nowMs),
    ...(isInfeasible && stepOf(claim) !== undefined ? inStep('NodeResizeInfeasible') : {}),
  }
}

function stepOf({ status }: PersistentVolumeClaim): string | undefined {
  return status?.allocatedResourceStatuses?.storage
}

function inStep(step: string | null): object {
  return { allocatedResourceStatuses: step === null ? null : { storage: step } }
}

/** Fails if the PVC has changed, because the resizer may have started on a new size. */
function patchStatus(client: Client, { metadata }: PersistentVolumeClaim, status: object): Promise<PersistentVolumeClaim> {
  const { namespace = '', name = '', resourceVersion } = metadata
  return client
    .resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
    .patch(namespace, name, { type: 'merge', body: { metadata: { resourceVersion }, status } }, { subresource: 'status' })
}
