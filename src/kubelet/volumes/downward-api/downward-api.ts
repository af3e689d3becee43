import { defaultMode, downwardFiles } from '../files/payload.js'
import { type FileVolumeHost, fileVolume } from '../files/file-volume.js'
import type { VolumeType } from '../volume-type.js'

/** The node's values that the Downward API exposes. */
export interface NodeFacts {
  allocatable(): Readonly<Record<string, string>>
  hostIps(): readonly string[]
}

/** Writes pod fields as files, and updates them when labels or annotations change. */
export function downwardApiVolume(host: FileVolumeHost, node: NodeFacts): VolumeType {
  return fileVolume(host, {
    plugin: 'kubernetes.io/downward-api',
    inMemory: true,
    handles: ({ volume }) => volume.downwardAPI !== undefined,
    files({ pod, spec: { volume } }) {
      const { items = [], defaultMode: mode = defaultMode, defaultUser: user } = volume.downwardAPI ?? {}
      const context = { mode, user, allocatable: node.allocatable(), hostIps: node.hostIps() }
      // The promise chain turns a thrown error into a rejection.
      return Promise.resolve().then(() => downwardFiles(pod, items, context))
    },
  })
}
