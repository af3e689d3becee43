/** Finds the inline volumes that no kubelet can mount, because Kubernetes has removed their plugins without a CSI migration. */
import { allContainers } from '../../api/pods/containers.js'
import type { Pod, Volume } from '../../api/types/core-v1.js'
import type { RuntimeError } from '../runtime.js'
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

/** As on a real node, a volume that no container uses is not mounted. */
export function removedPluginError({ spec }: Pod): RuntimeError | undefined {
  const isUsed = ({ name }: Volume): boolean =>
    allContainers(spec).some(({ volumeMounts }) => volumeMounts?.some((mount) => mount.name === name))
  const volume = spec?.volumes?.find((each) => removedTypes.some((type) => each[type]) && isUsed(each))
  return volume && noPlugin(volume.name)
}
