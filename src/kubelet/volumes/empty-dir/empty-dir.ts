import { chmod, mkdir, stat, statfs } from 'node:fs/promises'
import { quantityValue } from '../../../api/quantity.js'
import type { Container, Pod, Volume } from '../../../api/types/core-v1.js'
import { podMemoryLimit } from '../../cgroups/limits.js'
import { setOwnership } from '../files/ownership.js'
import { type MountRequest, type Mounter, mountWithoutSwap } from '../mounter.js'
import type { VolumeType } from '../volume-type.js'

/**
 * Provides emptyDir volumes on disk, in a tmpfs or in huge pages. A tmpfs is sized to the smallest of sizeLimit, the pod's memory limit and
 * the node's allocatable memory (KEP-1967). On disk, eviction enforces sizeLimit.
 */
export interface EmptyDirOptions {
  readonly mounter?: Mounter
  readonly allocatable: () => Readonly<Record<string, string>>
}

const worldWritable = 0o777

export function emptyDirVolume({ mounter, allocatable }: EmptyDirOptions): VolumeType {
  const resize = async (pod: Pod, { emptyDir }: Volume, directory: string): Promise<void> => {
    if (!mounter || emptyDir?.medium !== 'Memory') return
    const bytes = memoryLimit(pod, emptyDir.sizeLimit, allocatable())
    const { blocks, bsize } = await statfs(directory)
    if (bytes === 0 || blocks === Math.ceil(bytes / bsize)) return
    // Without a source, mount repeats the current options. Some kernels reject a remount that omits noswap.
    await mounter.mount({ target: directory, options: ['remount', `size=${bytes}`] })
  }
  return {
    plugin: 'kubernetes.io/empty-dir',
    handles: ({ volume }) => volume.emptyDir !== undefined || isSourceless(volume),
    async setUp({ pod, spec: { volume }, directory, fsGroup, isRemount }) {
      const medium = volume.emptyDir?.medium ?? ''
      if (medium !== '' && medium !== 'Memory' && !medium.startsWith('HugePages')) throw new Error(`unknown storage medium "${medium}"`)
      await mkdir(directory, { recursive: true, mode: 0o750 })
      const mounted = mounter && (await mounter.mounts()).some(({ path }) => path === directory)
      if (medium !== '' && mounter && !mounted)
        await mountWithoutSwap(mounter, { target: directory, ...fileSystemOf(pod, volume, allocatable()) })
      // The size may have changed while the kubelet was down. A volume that is too full to shrink must not block the containers.
      if (mounted && !isRemount) await resize(pod, volume, directory).catch(() => undefined)
      const mode = volume.emptyDir?.mode
      if (mode !== undefined) await chmod(directory, mode)
      // A tmpfs is already world-writable, and skipping chmod keeps its sticky bit.
      else if (((await stat(directory)).mode & worldWritable) !== worldWritable) await chmod(directory, worldWritable)
      if (fsGroup) await setOwnership(directory, { fsGroup: fsGroup.id, policy: 'Always', readOnly: false })
      return { path: directory, selinuxRelabel: true }
    },
    resize: ({ pod, spec, directory }) => resize(pod, spec.volume, directory),
    tearDown: async (directory) => mounter?.unmount(directory),
  }
}

/** A volume without a source is an emptyDir by default (API convention of v1.Volume). */
function isSourceless(volume: Volume): boolean {
  return Object.keys(volume).every((key) => key === 'name')
}

function fileSystemOf(pod: Pod, { emptyDir }: Volume, allocatable: Readonly<Record<string, string>>): Omit<MountRequest, 'target'> {
  const medium = emptyDir?.medium ?? ''
  if (medium === 'Memory') {
    const bytes = memoryLimit(pod, emptyDir?.sizeLimit, allocatable)
    return { source: 'tmpfs', type: 'tmpfs', options: bytes > 0 ? [`size=${bytes}`] : [] }
  }
  const size = medium.startsWith('HugePages-') ? medium.slice('HugePages-'.length) : hugePageSize(pod)
  return { source: 'nodev', type: 'hugetlbfs', options: [`pagesize=${size.replace(/i$/, '')}`] }
}

export function memoryLimit(pod: Pod, sizeLimit: string | undefined, allocatable: Readonly<Record<string, string>>): number {
  const bounds = [quantityValue(allocatable.memory), podMemoryLimit(pod) ?? 0, quantityValue(sizeLimit)].filter((bound) => bound > 0)
  return bounds.length > 0 ? Math.min(...bounds) : 0
}

function hugePageSize({ spec }: Pod): string {
  const prefix = 'hugepages-'
  const sizes = new Set(
    [...(spec?.containers ?? []), ...(spec?.initContainers ?? []), spec ?? {}].flatMap(({ resources }: Pick<Container, 'resources'>) =>
      Object.keys(resources?.requests ?? {}).filter((name) => name.startsWith(prefix)),
    ),
  )
  const [only] = sizes
  if (only === undefined || sizes.size > 1) throw new Error('medium HugePages requires the pod to request huge pages of exactly one size')
  return only.slice(prefix.length)
}
