import { mkdir } from 'node:fs/promises'
import { withBrackets } from '../../../base/host-port.js'
import type { Mounter } from '../mounter.js'
import type { VolumeType } from '../volume-type.js'

/** Mounts an NFS share with the host's mount.nfs. Ownership and modes are left to the server. */
export function nfsVolume(mounter: Mounter | undefined): VolumeType {
  return {
    plugin: 'kubernetes.io/nfs',
    handles: ({ volume, persistent }) => volume.nfs !== undefined || persistent?.spec?.nfs !== undefined,
    async setUp({ spec, directory }) {
      const source = spec.volume.nfs ?? spec.persistent?.spec?.nfs
      if (!source) throw new Error('the volume is not an NFS volume')
      if (!mounter) throw new Error('NFS volumes require a kubelet that has permission to mount (root or CAP_SYS_ADMIN)')
      const readOnly = spec.readOnly || source.readOnly === true
      if (!(await mounter.mounts()).some(({ path }) => path === directory)) {
        await mkdir(directory, { recursive: true, mode: 0o750 })
        const server = withBrackets(source.server)
        const options = [...(spec.persistent?.spec?.mountOptions ?? []), ...(readOnly ? ['ro'] : [])]
        await mounter.mount({ source: `${server}:${source.path}`, target: directory, type: 'nfs', options })
      }
      return { path: directory, readOnly }
    },
    tearDown: async (directory) => mounter?.unmount(directory),
  }
}
