/**
 * Maps a node's paths to paths on this machine. Node-specific directories are under the node's root, and /run/quorate is shared by the
 * nodes of a cluster. All other paths are unchanged.
 */
import { join } from 'node:path'
import { isWithin } from '../../../../base/is-within.js'
import { sourceThrough } from '../../../config/layout/mount-source.js'
import type { Mount } from '../../../config/layout/settings.js'

export interface NodeRoot {
  /** The node's own directory. */
  readonly dir: string
  /** Maps each file in /run/quorate to its real path. */
  readonly shared: Readonly<Record<string, string>>
  /** Paths of the machine that the node sees elsewhere. */
  readonly mounts?: readonly Mount[] | undefined
}

const own = ['/etc/kubernetes', '/var', '/run', '/opt/cni', '/etc/cni']
const sharedPrefix = '/run/quorate/'

/** Returns the node's implementation of `HostedDeps.resolvePath`. */
export function resolveOnNode({ dir, shared, mounts = [] }: NodeRoot): (path: string) => string {
  return (path) => {
    if (path.startsWith(dir)) return path
    const mounted = sourceThrough(path, mounts)
    if (mounted) return mounted
    const common = path.startsWith(sharedPrefix) ? shared[path.slice(sharedPrefix.length)] : undefined
    if (common !== undefined) return common
    return own.some((prefix) => isWithin(path, prefix)) ? join(dir, path) : path
  }
}
