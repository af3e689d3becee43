import { mkdir, stat } from 'node:fs/promises'
import { setOwnership } from '../files/ownership.js'
import type { Mounter } from '../mounter.js'
import { Turns } from '../../../base/turns.js'
import type { VolumeType } from '../volume-type.js'
import { formatIfBlank, growFileSystem } from './file-systems.js'

/**
 * Mounts a local PersistentVolume. A directory is bind-mounted. A block device is formatted if it is blank and then mounted, or it is passed
 * through if volumeMode is Block.
 */
export function localVolume({ mounter, resolve }: { mounter?: Mounter; resolve: (path: string) => string }): VolumeType {
  const turns = new Turns()
  return {
    plugin: 'kubernetes.io/local-volume',
    handles: ({ persistent }) => persistent?.spec?.local !== undefined,
    async setUp({ spec: { persistent, readOnly, block }, directory, fsGroup }) {
      const { path: shown = '', fsType } = persistent?.spec?.local ?? {}
      const source = resolve(shown)
      const found = await stat(source).catch(() => undefined)
      if (!found) throw new Error(`path "${shown}" does not exist`)
      if (block) {
        if (!found.isBlockDevice()) throw new Error(`local path ${shown} is not a block device`)
        return { path: source }
      }
      if (!mounter) return { path: source, readOnly, selinuxRelabel: true }
      if (!(await mounter.mounts()).some(({ path }) => path === directory)) {
        await mkdir(directory, { recursive: true, mode: 0o750 })
        const options = [...(persistent?.spec?.mountOptions ?? []), ...(readOnly ? ['ro'] : [])]
        const type = fsType || 'ext4'
        // Two pods may start with the same blank device.
        if (found.isBlockDevice()) await turns.take(String(found.rdev), () => formatIfBlank(source, type, readOnly))
        await mounter.mount(
          found.isBlockDevice()
            ? { source, target: directory, type, options }
            : { source, target: directory, options: ['bind', ...options] },
        )
      }
      if (fsGroup && !readOnly) await setOwnership(directory, { fsGroup: fsGroup.id, policy: fsGroup.policy, readOnly })
      return { path: directory, readOnly, selinuxRelabel: true }
    },
    async expand({ spec: { persistent, block }, directory }) {
      const source = resolve(persistent?.spec?.local?.path ?? '')
      if (mounter && !block && (await stat(source)).isBlockDevice()) await growFileSystem(source, directory)
    },
    tearDown: async (directory) => mounter?.unmount(directory),
  }
}
