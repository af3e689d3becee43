/** Encodes and decodes kubelet_internal_checkpoint, which preserves device allocations across restarts in upstream's format. */
export interface DeviceEntry {
  readonly uid: string
  readonly container: string
  readonly resource: string
  readonly ids: readonly string[]
  /** The plugin's encoded ContainerAllocateResponse. */
  readonly response: Uint8Array
}

export interface DeviceCheckpoint {
  readonly entries: readonly DeviceEntry[]
  /** The IDs of all devices, by resource name. */
  readonly registered: ReadonlyMap<string, readonly string[]>
}

/** The NUMA node ID for a device without topology information. */
const noNumaNode = '-1'

export function checkpointText({ entries, registered }: DeviceCheckpoint): string {
  const podDeviceEntries = entries.map(({ uid, container, resource, ids, response }) => ({
    PodUID: uid,
    ContainerName: container,
    ResourceName: resource,
    DeviceIDs: { [noNumaNode]: ids },
    AllocResp: btoa(String.fromCharCode(...response)),
  }))
  return JSON.stringify({ Data: { PodDeviceEntries: podDeviceEntries, RegisteredDevices: Object.fromEntries(registered) } })
}

interface CheckpointFile {
  readonly Data?: {
    readonly PodDeviceEntries?: readonly {
      readonly PodUID: string
      readonly ContainerName: string
      readonly ResourceName: string
      readonly DeviceIDs: Readonly<Record<string, readonly string[]>>
      readonly AllocResp: string
    }[]
    readonly RegisteredDevices?: Readonly<Record<string, readonly string[]>>
  }
}

/** Throws SyntaxError or TypeError if the checkpoint is malformed. */
export function readCheckpoint(text: string): DeviceCheckpoint {
  const { Data: { PodDeviceEntries = [], RegisteredDevices = {} } = {} } = JSON.parse(text) as CheckpointFile
  const entries = (PodDeviceEntries ?? []).map(({ PodUID, ContainerName, ResourceName, DeviceIDs, AllocResp }) => ({
    uid: PodUID,
    container: ContainerName,
    resource: ResourceName,
    ids: Object.values(DeviceIDs).flat(),
    response: Uint8Array.from(atob(AllocResp ?? ''), (character) => character.charCodeAt(0)),
  }))
  return { entries, registered: new Map(Object.entries(RegisteredDevices ?? {})) }
}
