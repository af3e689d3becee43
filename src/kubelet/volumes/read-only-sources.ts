/**
 * Keeps a path that is read-only on the node read-only in containers. containerd passes `rw` for a writable volume, and since version 1.2,
 * runc then clears the read-only flag that a bind mount inherits. A pod could write to the files of a read-only `extraMounts` entry.
 */
import { open, readFile } from 'node:fs/promises'
import { parseMountInfo } from '../../base/mount-info.js'
import type { Mount } from './pod-resources.js'
import { pathOnly } from './sub-path/sub-path.js'

/** Returns the mounts, with `readOnly` set on each whose source is on a read-only mount of the node. */
export async function keepReadOnly<T extends Pick<Mount, 'hostPath' | 'readOnly'>>(mounts: readonly T[]): Promise<readonly T[]> {
  if (process.platform !== 'linux' || mounts.every(({ readOnly }) => readOnly)) return mounts
  const points = parseMountInfo(await readFile('/proc/self/mountinfo', 'utf8'))
  const isReadOnly = async (path: string): Promise<boolean> => {
    const mountId = await mountIdOf(path)
    return points.some(({ id, options }) => id === mountId && options.includes('ro'))
  }
  return Promise.all(mounts.map(async (mount) => ({ ...mount, readOnly: mount.readOnly || (await isReadOnly(mount.hostPath)) })))
}

/** Returns undefined if the path cannot be opened. The runtime then creates it, or reports the error. */
async function mountIdOf(path: string): Promise<number | undefined> {
  const file = await open(path, pathOnly).catch(() => undefined)
  if (!file) return undefined
  try {
    return Number(/^mnt_id:\s*(\d+)/m.exec(await readFile(`/proc/self/fdinfo/${file.fd}`, 'utf8'))?.[1])
  } finally {
    await file.close()
  }
}
