/**
 * Cleans up after a change of the runtime's cgroup driver. A sandbox keeps the driver that created it, so its new containers would fail or
 * run outside the pod's cgroup. Draining the node does not remove static pods and DaemonSet pods.
 */
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { warning } from '../../base/warning.js'
import { type CgroupDriver, cgroupName } from '../cgroups/names.js'
import type { CgroupTree } from '../machine/cgroup-tree.js'
import { SystemdSlices } from '../machine/systemd-slices.js'
import type { CriClient } from '../runtimes/cri/api/client.js'

export interface DriverChange {
  readonly cri: Pick<CriClient, 'listPodSandboxes' | 'listContainers' | 'stopContainer' | 'stopPodSandbox'>
  readonly tree: CgroupTree
  /** The driver that the runtime reports. */
  readonly driver: CgroupDriver
  /** The cgroupRoot setting. */
  readonly root: string
  readonly logger: Pick<Logger, 'warn' | 'error'>
}

/** The default grace period of a pod. */
const graceSeconds = 30

/** Stops the sandboxes in the other driver's cgroups and removes those cgroups. The pods then start again, as after a reboot. */
export async function leaveOtherDriver({ cri, tree, driver, root, logger }: DriverChange): Promise<void> {
  const other = driver === 'systemd' ? 'cgroupfs' : 'systemd'
  const { path } = cgroupName(other, root, ['kubepods'])
  if (!(await tree.exists(path))) return
  try {
    const groups = await descendants(tree, path)
    const hasOldCgroup = ({ id }: { readonly id: string }) => groups.some((name) => name.includes(id))
    const sandboxes = (await cri.listPodSandboxes()).filter(hasOldCgroup)
    if (sandboxes.length > 0)
      logger.warn(
        warning('Restarting pods because the cgroup driver changed', { chosenWith: 'the cgroup driver of the container runtime' }),
        { pods: sandboxes.length, from: other, to: driver },
      )
    await Promise.all((await cri.listContainers()).filter(hasOldCgroup).map(({ id }) => cri.stopContainer(id, graceSeconds)))
    for (const { id } of sandboxes) await cri.stopPodSandbox(id)
    // This fails if another runtime has processes in these cgroups. Stopping the slice first would kill them.
    await tree.remove(path)
    if (other === 'systemd') await new SystemdSlices(tree).stop(path)
  } catch (error) {
    logger.error('Failed to remove the cgroups of the previous cgroup driver. Reboot the node to remove them', {
      path,
      error: messageOf(error),
    })
  }
}

async function descendants(tree: CgroupTree, path: string): Promise<string[]> {
  const names = await tree.children(path)
  return [names, ...(await Promise.all(names.map((name) => descendants(tree, `${path}/${name}`))))].flat()
}
