/** Prepares a static pod of a Quorate component to run in a container, where it sees only the host paths that its manifest mounts. */
import { posix } from 'node:path'
import type { Container, PodSpec, Volume, VolumeMount } from '../../api/types/core-v1.js'
import { runAsAnnotation } from '../../api/well-known.js'
import { isWithin } from '../../base/is-within.js'
import { componentOf } from '../../kubelet/runtimes/native/native-runtime.js'
import type { StaticPod } from '../../manifests/static-pod.js'

/** The flags that name a file that the component creates, and those that name a directory that it writes to. */
const writtenFiles = new Set(['audit-log-path', 'log-outputs'])
const writtenDirectories = new Set(['cert-dir', 'data-dir', 'wal-dir'])
/** The flags that name files to read. Other values, such as a URL path or a key prefix, can also start with a slash. */
const readFiles = /(file|config|certificate|key)$/

/**
 * Adds the annotation that selects a container, and mounts every path that a flag names and no volume covers. kubeadm needs
 * `extraVolumes` for those paths, but configurations written for earlier releases of Quorate do not have them.
 */
export function containerPod(pod: StaticPod): StaticPod {
  const spec = pod.spec as PodSpec
  const [container, ...sidecars] = spec.containers as [Container, ...Container[]]
  if (componentOf(container.image ?? '') === undefined) return pod
  const mounts: VolumeMount[] = [...(container.volumeMounts ?? [])]
  const volumes: Volume[] = [...(spec.volumes ?? [])]
  for (const { flag, path, isWritten } of pathsIn(container.command ?? [])) {
    if (mounts.some(({ mountPath, readOnly }) => isWithin(path, posix.resolve(mountPath)) && !(isWritten && readOnly))) continue
    if (mounts.some(({ mountPath }) => posix.resolve(mountPath) === path)) continue
    const name = volumes.some((volume) => volume.name === flag) ? `${flag}-${volumes.length}` : flag
    mounts.push({ mountPath: path, name, ...(isWritten ? {} : { readOnly: true }) })
    volumes.push({ hostPath: { path, type: isWritten ? 'DirectoryOrCreate' : 'File' }, name })
  }
  const { annotations, ...metadata } = pod.metadata
  return {
    ...pod,
    metadata: { annotations: { ...(annotations as object | undefined), [runAsAnnotation]: 'container' }, ...metadata },
    spec: { ...spec, containers: [{ ...container, volumeMounts: mounts }, ...sidecars], volumes },
  }
}

/** Returns the absolute paths that the flags of a command name. */
export function pathsIn(command: readonly string[]): { flag: string; path: string; isWritten: boolean }[] {
  return command.flatMap((word) => {
    const [, flag = '', value = ''] = /^--([a-z0-9-]+)=(.*)$/.exec(word) ?? []
    const isWritten = writtenFiles.has(flag) || writtenDirectories.has(flag)
    if (!isWritten && !readFiles.test(flag)) return []
    // --tls-sni-cert-key is CERT,KEY:NAMES. /dev/stdout is the container's own.
    const paths = value.split(/[,:]/).filter((path) => path.startsWith('/') && !path.startsWith('/dev/'))
    return paths.map((path) => ({ flag, path: writtenFiles.has(flag) ? posix.dirname(path) : posix.resolve(path), isWritten }))
  })
}
