/** Encodes and decodes dra_manager_state, upstream's checkpoint of prepared claims with their devices and pods. */
import type { ClaimReference, PreparedDevice } from './drivers.js'

export interface PreparedClaim extends ClaimReference {
  readonly pods: Set<string>
  /** The devices by driver. It includes drivers that returned no devices. */
  readonly drivers: Map<string, readonly PreparedDevice[]>
  /** Whether this process prepared the claim. After a restart, the idempotent driver call is repeated. */
  isPrepared: boolean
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

interface CheckpointData {
  readonly ClaimInfoStateList?:
    | readonly {
        readonly ClaimUID: string
        readonly ClaimName: string
        readonly Namespace: string
        readonly PodUIDs: Readonly<Record<string, object>> | null
        readonly DriverState: Readonly<Record<string, { readonly Devices: readonly CheckpointDevice[] | null }>> | null
      }[]
    | null
}

type Checksum = (text: string) => number

export function claimsText(claims: Iterable<PreparedClaim>, checksum: Checksum): string {
  const list = [...claims].map(({ uid, name, namespace, pods, drivers }) => ({
    ClaimUID: uid,
    ClaimName: name,
    Namespace: namespace,
    PodUIDs: Object.fromEntries([...pods].map((pod) => [pod, {}])),
    DriverState: Object.fromEntries([...drivers].map(([driver, devices]) => [driver, { Devices: devices.map(written) }])),
  }))
  const data = JSON.stringify({ kind, apiVersion, ClaimInfoStateList: list })
  return JSON.stringify({ Data: data, Checksum: checksum(data) })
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
