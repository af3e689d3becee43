/** Inspects the files that `extraMounts` would put on a node. */
import { lstatSync, readdirSync, type Stats } from 'node:fs'
import { join, posix } from 'node:path'
import { isWithin } from '../../../base/is-within.js'
import { hostTarget } from '../layout/mount-paths.js'
import type { Mount } from '../layout/settings.js'

/** kind's node image reads these files, and Quorate has nothing in their place. */
const kindOnly = [
  '/kind/kubeadm.conf',
  '/kind/manifests',
  '/kind/bin',
  '/kind/version',
  '/usr/local/bin/entrypoint',
  '/etc/containerd/cri-base.json',
]

export const kindOnlyReason = "only kind's node image uses this path. Remove the mount"

export function isKindOnly({ target }: Mount): boolean {
  return target === '/kind' || kindOnly.some((path) => isWithin(target, path))
}

/** Returns the path on this machine of a node's path that the mount provides. */
export function sourceOf(path: string, mount: Mount): string {
  return join(mount.source, posix.relative(hostTarget(mount), path))
}

/** Returns false for an empty directory, and for a path that only root or the engine's VM can see. A lab's node checks those itself. */
export function isOccupied(path: string): boolean {
  let found: Stats | undefined
  try {
    found = lstatSync(path)
    return !found.isDirectory() || readdirSync(path).length > 0
  } catch {
    return found !== undefined
  }
}
