import type { Client } from '../../client/client.js'
import type { Clock } from '../../base/clock.js'
import { configMapVolume } from './config-map/config-map.js'
import { downwardApiVolume, type NodeFacts } from './downward-api/downward-api.js'
import { emptyDirVolume } from './empty-dir/empty-dir.js'
import { MemoryFiles } from './files/memory-files.js'
import { hostPathVolume } from './host-path/host-path.js'
import type { HostPaths } from './host-path/provisioned.js'
import { localVolume } from './local/local.js'
import type { Mounter } from './mounter.js'
import { nfsVolume } from './nfs/nfs.js'
import type { ObjectWatch } from './objects/object-watch.js'
import { PodCertificates } from './projected/pod-certificates.js'
import { projectedVolume } from './projected/projected.js'
import { secretVolume } from './secret/secret.js'
import type { TokenManager } from './tokens/token-manager.js'
import type { VolumeType } from './volume-type.js'

export interface VolumeTypesOptions extends HostPaths {
  readonly client: Client
  readonly clock: Clock
  /** Absent if the kubelet has no permission to mount. */
  readonly mounter?: Mounter
  /** --root-dir */
  readonly rootDir: string
  readonly objects: ObjectWatch
  readonly tokens: TokenManager
  readonly node: NodeFacts
}

/** Returns the built-in volume types. emptyDir is last, because it also handles volumes without a source. */
export function builtInTypes(options: VolumeTypesOptions): VolumeType[] {
  const { client, clock, mounter, rootDir, objects, tokens, node, resolve } = options
  const host = { clock, ...(mounter ? { memory: new MemoryFiles({ rootDir, mounter }) } : {}) }
  return [
    configMapVolume(host, (namespace, name) => objects.configMap(namespace, name)),
    secretVolume(host, (namespace, name) => objects.secret(namespace, name)),
    downwardApiVolume(host, node),
    projectedVolume(host, { objects, tokens, node, client, certificates: new PodCertificates(client, clock) }),
    hostPathVolume(options),
    localVolume({ resolve, ...(mounter ? { mounter } : {}) }),
    nfsVolume(mounter),
    emptyDirVolume({ allocatable: () => node.allocatable(), ...(mounter ? { mounter } : {}) }),
  ]
}
