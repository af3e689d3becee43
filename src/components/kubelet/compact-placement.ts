/** Decides which components of a compact node need a container after all. */
import type { Stats } from 'node:fs'
import { posix } from 'node:path'
import { initAndRegularContainers } from '../../api/pods/containers.js'
import type { Pod, VolumeMount } from '../../api/types/core-v1.js'
import { runAsAnnotation } from '../../api/well-known.js'
import type { Logger } from '../../base/logger.js'
import { isNativePod } from '../../kubelet/runtimes/native/native-runtime.js'

type Ownership = Pick<Stats, 'uid' | 'mode'>

const writableByOthers = 0o022

/** Returns the static pod, marked to run in a container if the kubelet's process must not or cannot host it. */
export function placeOnCompactNode(pod: Pod, manifest: Ownership, logger: Logger): Pod {
  const reason = isNativePod(pod) ? whyContainer(pod, manifest) : undefined
  if (reason === undefined) return pod
  logger.info('Running a component in a container', { pod: pod.metadata.name, reason })
  return { ...pod, metadata: { ...pod.metadata, annotations: { ...pod.metadata.annotations, [runAsAnnotation]: 'container' } } }
}

function whyContainer(pod: Pod, { uid, mode }: Ownership): string | undefined {
  if (uid !== 0 || (mode & writableByOthers) !== 0) return 'a user other than root can change its manifest'
  const containers = initAndRegularContainers(pod.spec)
  if (containers.some(({ env = [] }) => env.length > 0)) return 'it has environment variables'
  const moved = containers.flatMap(({ volumeMounts = [] }) => volumeMounts).find((mount) => !isHostPathInPlace(pod, mount))
  return moved && `its volume ${moved.name} is not the host's ${moved.mountPath}`
}

function isHostPathInPlace({ spec }: Pod, { name, mountPath, subPath = '' }: VolumeMount): boolean {
  const source = spec?.volumes?.find((volume) => volume.name === name)?.hostPath?.path
  return source !== undefined && posix.resolve('/', source, subPath) === posix.resolve('/', mountPath)
}
