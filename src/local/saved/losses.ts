/** Finds the data and the pods of a lab that a restore will not bring back, because its hosts boot again. Pure. */
import { isProvisionedDirectory, legacyVolumesDirectory } from '../../api/provisioned-volumes.js'
import type { PersistentVolume, Pod, Volume } from '../../api/types/core-v1.js'
import { isWithin } from '../../base/is-within.js'
import { type Warning, warning } from '../../base/warning.js'
import { mountProviding } from '../config/layout/mount-paths.js'
import { namesOf } from '../providers/not-ready.js'
import { pathOfVolume, resolvedPath } from './claim-mounts.js'
import type { SavedLab } from './manifest.js'
import { workloadOf } from './workloads.js'

const memoryDirectories = ['/tmp', '/run', '/dev/shm']
/** A host's own services create these paths at each boot, and a program creates its socket or lock again. */
const recreated = /^\/run(\/(containerd|systemd|udev|dbus|netns|lock|log)(\/.*)?)?$|\.(sock|socket|lock)$/

/** A hostPath or a PersistentVolume whose files a user expects to last. */
export interface PathInMemory {
  readonly path: string
  readonly owner: string
  /** It is undefined for a PersistentVolume. */
  readonly node?: string | undefined
}

export interface Losses {
  readonly paths: readonly PathInMemory[]
  /** The losses that every reboot of a node causes. */
  readonly warnings: readonly Warning[]
}

export function lossesOf({ nodes }: SavedLab, pods: readonly Pod[], volumes: readonly PersistentVolume[]): Losses {
  // A PersistentVolume can be on any node.
  const isLost = (path: string, node?: string): boolean =>
    memoryDirectories.some((directory) => isWithin(path, directory)) &&
    !nodes.some(({ name, settings }) => (node ?? name) === name && mountProviding(path, settings?.mounts))
  const started = pods.filter(({ spec }) => spec?.nodeName)
  const running = started.filter(({ metadata, status }) => status?.phase === 'Running' && !metadata.deletionTimestamp)
  const hostPaths = started.flatMap((pod) =>
    dataPaths(pod).flatMap((path) => (isLost(path, pod.spec?.nodeName) ? { path, owner: workloadOf(pod), node: pod.spec?.nodeName } : [])),
  )
  const volumePaths = volumes.flatMap((volume) => {
    const path = pathOfVolume(volume)
    return path && isLost(path) && !isMovedToDisk(volume, path) ? { path, owner: `PersistentVolume ${volume.metadata.name}` } : []
  })
  const emptyDirs = running.flatMap((pod) =>
    volumesOf(pod).flatMap(({ name, emptyDir }) => (emptyDir?.medium === 'Memory' ? `emptyDir ${name} of ${workloadOf(pod)}` : [])),
  )
  const unrestarted = running.filter(({ spec }) => spec?.restartPolicy === 'Never').map(workloadOf)
  const warnings = [
    ...sentence('these volumes are in memory, so their files will not come back', emptyDirs),
    ...sentence('these workloads have running pods with restartPolicy Never, which will come back as Failed', unrestarted),
  ]
  return { paths: [...hostPaths, ...volumePaths], warnings }
}

function sentence(start: string, names: readonly string[]): Warning[] {
  return names.length > 0 ? [warning(`${start}: ${listOf(names)}`, { sameAs: 'Kubernetes' })] : []
}

export function listOf(names: readonly string[]): string {
  return namesOf([...new Set(names)].map((name) => ({ name })))
}

function volumesOf({ spec }: Pod): readonly Volume[] {
  return spec?.volumes ?? []
}

/** The agents of a node, such as those of pod networks, keep their sockets and state in /run because a boot empties it. */
function dataPaths(pod: Pod): string[] {
  const isAgent = pod.metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet' || kind === 'Node')
  return volumesOf(pod).flatMap(({ hostPath }) => {
    if (!hostPath || hostPath.type === 'Socket') return []
    const path = resolvedPath(hostPath.path)
    return recreated.test(path) || (isAgent && isWithin(path, '/run')) ? [] : path
  })
}

/** The kubelet keeps the volumes that an earlier release provisioned under /tmp on the disk. */
function isMovedToDisk(volume: PersistentVolume, path: string): boolean {
  return isWithin(path, legacyVolumesDirectory) && isProvisionedDirectory(volume)
}
