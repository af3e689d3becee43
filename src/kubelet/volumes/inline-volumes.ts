/** Finds the inline volumes that no kubelet can mount, because Kubernetes has removed their plugin or no CSIDriver offers them. */
import { allContainers } from '../../api/pods/containers.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Pod, Volume } from '../../api/types/core-v1.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { RuntimeError } from '../runtime.js'
import { lifecycleModeProblem } from './lifecycle-mode.js'
import { noPlugin } from './pod-volumes.js'

const removedTypes: readonly (keyof Volume)[] = [
  'cephfs',
  'flocker',
  'gitRepo',
  'glusterfs',
  'photonPersistentDisk',
  'quobyte',
  'rbd',
  'scaleIO',
  'storageos',
]

/** Returns the volumes that `checkInlineVolumes` can reject. As on a real node, a volume that no container uses is not mounted. */
export function doubtfulVolumes({ spec }: Pod): Volume[] {
  const isUsed = ({ name }: Volume): boolean =>
    allContainers(spec).some(({ volumeMounts }) => volumeMounts?.some((mount) => mount.name === name))
  return spec?.volumes?.filter((each) => (each.csi || removedTypes.some((type) => each[type])) && isUsed(each)) ?? []
}

/** Rejects with a RuntimeError whose reason is FailedMount. */
export async function checkInlineVolumes(pod: Pod, client: Client): Promise<void> {
  for (const { name, csi } of doubtfulVolumes(pod)) {
    if (!csi) throw noPlugin(name)
    const driver = await ignoreNotFound(client.resource(resources.csiDrivers).get('', csi.driver))
    const why = lifecycleModeProblem('Ephemeral', csi.driver, driver)
    if (why) throw new RuntimeError('FailedMount', `MountVolume.SetUp failed for volume "${name}" : ${why}`)
  }
}
