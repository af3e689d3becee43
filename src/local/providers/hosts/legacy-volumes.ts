/** Saves the volumes that an earlier release created in the /tmp of a running host, which is in memory. */
import { existsSync } from 'node:fs'
import { open, statfs } from 'node:fs/promises'
import { legacyVolumesDirectory, volumesDirectory } from '../../../api/provisioned-volumes.js'
import type { Clock } from '../../../base/clock.js'
import type { Host } from '../../linux/namespaces/host.js'
import { outputOf, run } from '../../linux/namespaces/run.js'

/** TMPFS_MAGIC in statfs(2). */
const tmpfs = 0x01021994
const copyTimeoutMs = 3_600_000

/** Turns a running host off, and copies such volumes to the directory on its disk where the kubelet looks for them. */
export async function turnOffKeepingVolumes(host: Host, how: 'shutDown' | 'powerCut', clock: Clock): Promise<void> {
  const source = host.path(legacyVolumesDirectory)
  if (!existsSync(source) || (await statfs(source)).type !== tmpfs) return host[how]()
  // The descriptor keeps the file system alive, so the copy can wait until no pod writes any more.
  const directory = await open(source)
  try {
    await host[how]()
    const copy = ['cp', '-a', '--', `/proc/${process.pid}/fd/${directory.fd}/.`, host.diskPath(volumesDirectory)]
    outputOf(`saving the volumes in ${legacyVolumesDirectory} of host ${host.name}`, await run(copy, clock, { timeoutMs: copyTimeoutMs }))
  } finally {
    await directory.close()
  }
}
