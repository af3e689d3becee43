import { accessSync, constants, existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import { hostTarget, mountProviding, outermostFirst } from '../../config/layout/mount-paths.js'
import type { Mount } from '../../config/layout/settings.js'

/** Returns the mounts in the order in which none hides another. If the host could not boot in that order, they keep the user's order. */
export function inMountOrder(mounts: readonly Mount[]): readonly Mount[] {
  return mounts.every((mount) => canHaveMountPoint(hostTarget(mount), mounts)) ? outermostFirst(mounts) : mounts
}

function canHaveMountPoint(target: string, mounts: readonly Mount[]): boolean {
  const outer = mountProviding(posix.dirname(target), mounts)
  if (!outer || existsSync(join(outer.source, posix.relative(hostTarget(outer), target)))) return true
  try {
    accessSync(outer.source, constants.W_OK)
    return !outer.readOnly
  } catch {
    return false
  }
}
