/** Encodes and decodes dra_manager_state, upstream's checkpoint of prepared claims with their devices and pods. */
import type { DeviceRequestAllocationResult } from '../../api/types/resource-v1.js'
import type { ClaimReference, PreparedDevice } from './drivers.js'

export type NodeOperation = 'NodePrepareResources' | 'NodeUnprepareResources'

export interface PreparedClaim extends ClaimReference {
  readonly pods: Set<string>
  /** The devices by driver. It includes drivers that returned no devices. */
  readonly drivers: Map<string, readonly PreparedDevice[]>
  /** The calls that each driver does not need for this claim. "*" stands for all of them. */
  readonly skipped: ReadonlyMap<string, readonly string[]>
  /** Whether this process prepared the claim. After a restart, the idempotent driver call is repeated. */
  isPrepared: boolean
}

/** Returns the drivers that the kubelet must call for an operation on the claim. */
export function driversToCall({ drivers, skipped }: PreparedClaim, operation: NodeOperation): string[] {
  return [...drivers.keys()].filter((driver) => !skips(skipped.get(driver), operation))
}

/** Returns the calls that all of a driver's allocated devices can do without. */
export function skippedByDriver(results: readonly DeviceRequestAllocationResult[]): Map<string, NodeOperation[]> {
  const skipped = new Map<string, NodeOperation[]>()
  for (const { driver, skipNodeOperations } of results) {
    const soFar = skipped.get(driver) ?? ['NodePrepareResources', 'NodeUnprepareResources']
    skipped.set(
      driver,
      soFar.filter((operation) => skips(skipNodeOperations, operation)),
    )
  }
  return skipped
}

function skips(skipped: readonly string[] | undefined, operation: NodeOperation): boolean {
  return skipped?.some((each) => each === '*' || each === operation) ?? false
}

const kind = 'DRACheckpoint'
const apiVersion = 'checkpoint.dra.kubelet.k8s.io/v1'

interface CheckpointDevice {
  readonly PoolName: string
  readonly DeviceName: string
  readonly ShareID: string | null
  readonly RequestNames: readonly string[] | null
  readonly CDIDeviceIDs: readonly string[] | null
}

interface CheckpointDriver {
  readonly Devices: readonly CheckpointDevice[] | null
  readonly skipNodeOperations?: readonly string[] | undefined
}

interface CheckpointData {
  readonly ClaimInfoStateList?:
    | readonly {
        readonly ClaimUID: string
        readonly ClaimName: string
        readonly Namespace: string
        readonly PodUIDs: Readonly<Record<string, object>> | null
        readonly DriverState: Readonly<Record<string, CheckpointDriver>> | null
      }[]
    | null
}

type Checksum = (text: string) => number

export function claimsText(claims: Iterable<PreparedClaim>, checksum: Checksum): string {
  const list = [...claims].map(({ uid, name, namespace, pods, drivers, skipped }) => ({
    ClaimUID: uid,
    ClaimName: name,
    Namespace: namespace,
    PodUIDs: Object.fromEntries([...pods].map((pod) => [pod, {}])),
    DriverState: Object.fromEntries([...drivers].map(([driver, devices]) => [driver, writtenDriver(devices, skipped.get(driver))])),
  }))
  const data = JSON.stringify({ kind, apiVersion, ClaimInfoStateList: list })
  return JSON.stringify({ Data: data, Checksum: checksum(data) })
}

function writtenDriver(devices: readonly PreparedDevice[], skipped: readonly string[] = []): CheckpointDriver {
  return { Devices: devices.map(written), skipNodeOperations: skipped.length > 0 ? skipped : undefined }
}

function written({ poolName = '', deviceName = '', shareId, requestNames, cdiDeviceIds }: PreparedDevice): CheckpointDevice {
  return {
    PoolName: poolName,
    DeviceName: deviceName,
    ShareID: shareId ?? null,
    RequestNames: requestNames ?? null,
    CDIDeviceIDs: cdiDeviceIds ?? null,
  }
}

/** Throws if the checkpoint is malformed or its checksum is wrong. */
export function readClaims(text: string, checksum: Checksum): PreparedClaim[] {
  const { Data, Checksum } = JSON.parse(text) as { readonly Data: string; readonly Checksum: number }
  if (checksum(Data) !== Checksum) throw new Error('checkpoint is corrupted')
  return ((JSON.parse(Data) as CheckpointData).ClaimInfoStateList ?? []).map(
    ({ ClaimUID, ClaimName, Namespace, PodUIDs, DriverState }) => ({
      uid: ClaimUID,
      name: ClaimName,
      namespace: Namespace,
      isPrepared: false,
      pods: new Set(Object.keys(PodUIDs ?? {})),
      drivers: new Map(Object.entries(DriverState ?? {}).map(([driver, { Devices }]) => [driver, (Devices ?? []).map(read)])),
      skipped: new Map(Object.entries(DriverState ?? {}).map(([driver, { skipNodeOperations = [] }]) => [driver, skipNodeOperations])),
    }),
  )
}

function read({ PoolName, DeviceName, ShareID, RequestNames, CDIDeviceIDs }: CheckpointDevice): PreparedDevice {
  return {
    poolName: PoolName,
    deviceName: DeviceName,
    ...(ShareID ? { shareId: ShareID } : {}),
    ...(RequestNames ? { requestNames: RequestNames } : {}),
    ...(CDIDeviceIDs ? { cdiDeviceIds: CDIDeviceIDs } : {}),
  }
}
