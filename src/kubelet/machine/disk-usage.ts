import { lstat, readdir } from 'node:fs/promises'
import { join } from 'node:path'

/** Measures a directory's disk usage in allocated blocks. Hard links count once, and nested mounts are excluded. */
export interface DiskUsage {
  readonly bytes: number
  readonly inodes: number
}

const blockBytes = 512
const nothing: DiskUsage = { bytes: 0, inodes: 0 }

export async function diskUsage(directory: string): Promise<DiskUsage> {
  const root = await lstat(directory).catch(() => undefined)
  if (!root) return nothing
  const linked = new Set<number>()
  const total = { bytes: root.blocks * blockBytes, inodes: 1 }
  // Walk sequentially, so that a large tree does not starve other I/O.
  const pending = [directory]
  for (let current = pending.pop(); current !== undefined; current = pending.pop()) {
    for (const name of await readdir(current).catch(() => [])) {
      const path = join(current, name)
      const found = await lstat(path).catch(() => undefined)
      if (!found || found.dev !== root.dev) continue
      if (found.nlink > 1 && !found.isDirectory()) {
        if (linked.has(found.ino)) continue
        linked.add(found.ino)
      }
      total.bytes += found.blocks * blockBytes
      total.inodes++
      if (found.isDirectory()) pending.push(path)
    }
  }
  return total
}
