/** Removes the leftovers of a container host: its cgroups, and the files that belong to users of its user namespace. */
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../../../base/clock.js'
import { QuorateError } from '../../../base/errors.js'
import { parseMountInfo } from '../../../base/mount-info.js'
import { spawn } from '../../../base/node/child-process.js'
import { remove } from '../../../base/node/files.js'
import { pollUntil } from '../../../base/poll.js'
import { recordRootControllers, restoreRootControllers } from '../../../kubelet/machine/root-controllers.js'
import { removeSubtree } from '../../../base/node/cgroup-removal.js'
import { mapUserIds } from './namespaces.js'

const pollMs = 20
const timeoutMs = 5_000

/** Returns the parent cgroup of a host's pods. Only root can create top-level cgroups, so other users get undefined. */
export function cgroupRootOf(cluster: string, portBlock: number): string | undefined {
  return process.getuid?.() === 0 ? `/quorate-${cluster}-${portBlock}` : undefined
}

/** On cgroup v2, records what `removeCgroups` restores. The cgroup comes first, so that a cluster that stops now keeps the record. */
export function claimCgroups(root: string): void {
  if (!existsSync('/sys/fs/cgroup/cgroup.controllers')) return
  mkdirSync(join('/sys/fs/cgroup', root), { recursive: true })
  recordRootControllers()
}

/** Removes a host's cgroups from every hierarchy. It retries while the last processes exit. */
export async function removeCgroups(root: string, clock: Clock): Promise<void> {
  const hierarchies = parseMountInfo(readFileSync('/proc/self/mountinfo', 'utf8')).filter(({ type }) => /^cgroup2?$/.test(type))
  for (const { path } of hierarchies)
    if (!(await pollUntil({ clock, timeoutMs, intervalMs: pollMs }, () => removeSubtree(join(path, root)))))
      throw new QuorateError('CgroupBusy', `cannot remove cgroup ${join(path, root)}: it still contains processes`)
  restoreRootControllers()
}

/** Removes a node's directory, including files that the users of its containers own. */
export async function removeNodeFiles(directory: string, clock: Clock): Promise<void> {
  if (process.getuid?.() !== 0 && existsSync(join(directory, 'var/lib/containerd'))) {
    // The shell waits for a line of input, so that `rm` runs only after the ID maps are written.
    const child = spawn('unshare', ['--user', 'sh', '-c', 'read -r _; exec rm -rf -- "$1"', 'sh', directory], {
      stdio: ['pipe', 'ignore', 'ignore'],
    })
    const ended = new Promise((resolve) => child.once('close', resolve))
    child.once('error', () => undefined)
    await mapUserIds(child.pid ?? 0, clock)
    child.stdin.end('\n')
    await ended
  }
  remove(directory)
}
