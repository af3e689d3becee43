import { chmod, mkdir } from 'node:fs/promises'
import type { Clock } from '../../../base/clock.js'
import type { VolumeReady, VolumeRequest, VolumeType } from '../volume-type.js'
import { type Payload, writeAtomically } from './atomic-writer.js'
import type { MemoryFiles } from './memory-files.js'
import { setOwnership } from './ownership.js'

/**
 * The shared implementation of configMap, secret, projected and downwardAPI volumes. Secrets are stored in memory if the kubelet has
 * permission to mount.
 */
export interface FileVolumeHost {
  readonly clock: Clock
  /** Absent if the kubelet cannot mount, in which case files are stored on disk. */
  readonly memory?: MemoryFiles
}

export interface FileVolumeOptions {
  readonly plugin: string
  readonly inMemory: boolean
  readonly handles: VolumeType['handles']
  readonly files: (request: VolumeRequest) => Promise<Payload>
}

export function fileVolume({ clock, memory }: FileVolumeHost, { plugin, inMemory, handles, files }: FileVolumeOptions): VolumeType {
  return {
    plugin,
    handles,
    follows: true,
    async setUp(request: VolumeRequest): Promise<VolumeReady> {
      const { fsGroup } = request
      // Build the payload first, so that a failure creates nothing.
      const payload = await files(request)
      const directory = inMemory && memory ? await memory.place(request.directory) : request.directory
      await mkdir(directory, { recursive: true, mode: 0o750 })
      await chmod(directory, 0o777)
      await writeAtomically(directory, payload, clock.now(), () =>
        fsGroup ? setOwnership(directory, { fsGroup: fsGroup.id, policy: 'Always', readOnly: true }) : Promise.resolve(),
      )
      return { path: directory, readOnly: true, selinuxRelabel: true }
    },
    tearDown: async (directory) => (inMemory ? memory?.remove(directory) : undefined),
  }
}
