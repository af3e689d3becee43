import type { Pod, Service } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import type { Random } from '../../base/random.js'
import { pollUntil } from '../../base/poll.js'
import type { Client } from '../../client/client.js'
import { informerFactory } from '../../client/informers/informers.js'
import { resources } from '../../client/resources.js'
import { type CsiVolumeOptions, csiVolume } from './csi/csi.js'
import type { NodeFacts } from './downward-api/downward-api.js'
import type { HostPaths } from './host-path/provisioned.js'
import { type Mounter, systemMounter } from './mounter.js'
import { VolumeManager, type VolumeManagerOptions } from './volume-manager.js'
import { ObjectWatch } from './objects/object-watch.js'
import { TokenManager } from './tokens/token-manager.js'
import { builtInTypes } from './types.js'
import type { VolumeType } from './volume-type.js'

export interface PodResourcesOptions extends Partial<HostPaths> {
  readonly client: Client
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** The resolved path of --root-dir. */
  readonly rootDir: string
  readonly clusterDomain: string
  readonly node: NodeFacts
  /** Defaults to the system mounter if the process is root. With 'none', containers use the files directly on the host. */
  readonly mounter?: Mounter | 'none'
  /** Additional volume types. */
  readonly types?: readonly VolumeType[]
  readonly recursiveReadOnly?: (pod: Pod) => Promise<boolean>
  /** CSI drivers of this node, where it has any. */
  readonly csi?: Pick<CsiVolumeOptions, 'nodeName' | 'drivers' | 'isReported' | 'hasSeLinux'>
  readonly onInUse?: () => void
  readonly onWarning?: (pod: Pod, reason: string, message: string) => void
  readonly changed?: VolumeManagerOptions['changed']
}

/** A container that cannot start without the Services is retried only after ten seconds. */
const servicesWait = { timeoutMs: 2_000, intervalMs: 50 }

/** Creates a Linux node's volume manager and starts its watches. */
export function openPodResources(options: PodResourcesOptions): VolumeManager {
  const { client, clock, random, logger, node, rootDir, resolve = (path) => path, resolveOnProcessNode } = options
  const mounter =
    options.mounter === 'none' ? undefined : (options.mounter ?? (process.getuid?.() === 0 ? systemMounter(options.rootDir) : undefined))
  const ending = new AbortController()
  const informers = informerFactory({ client, clock, logger, random, signal: ending.signal })
  const services = informers.informer<Service>(resources.services)
  informers.start()
  const objects = new ObjectWatch({ client, clock, random, logger, onChange: (uids) => volumes.objectsChanged(uids) })
  const tokens = new TokenManager({ client, clock, random })
  const withMounter = mounter ? { mounter } : {}
  const csi = options.csi ? [csiVolume({ client, tokens, rootDir, ...options.csi })] : []
  const { recursiveReadOnly, onWarning, onInUse, changed } = options
  const volumes: VolumeManager = new VolumeManager({
    client,
    clock,
    logger,
    objects,
    tokens,
    node,
    rootDir,
    clusterDomain: options.clusterDomain,
    types: [
      ...(options.types ?? []),
      ...csi,
      ...builtInTypes({ client, clock, rootDir, objects, tokens, node, resolve, resolveOnProcessNode, ...withMounter }),
    ],
    services: {
      get synced() {
        return services.synced
      },
      trySync() {
        informers.retryNow()
        return pollUntil({ clock, ...servicesWait }, () => services.synced)
      },
      get: (key) => services.lister.get(key),
      list: (namespace) => services.lister.list(namespace),
    },
    ...withMounter,
    ownFiles: options.mounter === 'none',
    ...(recursiveReadOnly === undefined ? {} : { recursiveReadOnly }),
    ...(onWarning ? { onWarning } : {}),
    ...(onInUse ? { onInUse } : {}),
    ...(changed ? { changed } : {}),
    onStop: () => ending.abort(new Error('the kubelet has been stopped')),
  })
  return volumes
}
