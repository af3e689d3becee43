import { mkdir } from 'node:fs/promises'
import type { ImageVolumeSource, Pod } from '../../../api/types/core-v1.js'
import type { Mounter } from '../mounter.js'
import type { VolumeType } from '../volume-type.js'

/** Mounts an OCI image read-only (KEP-4639). It is pulled like a container image, with the pod's pull Secrets. */
export interface ImageFiles {
  /** Ensures that the image is present, and returns its ID. */
  pull(pod: Pod, source: ImageVolumeSource): Promise<string>
  mount(id: string, directory: string): Promise<void>
  unmount(directory: string): Promise<void>
}

export function imageVolume(mounter: Pick<Mounter, 'mounts'>, files: ImageFiles): VolumeType {
  const isMounted = async (directory: string) => (await mounter.mounts()).some(({ path }) => path === directory)
  return {
    plugin: 'kubernetes.io/image',
    handles: ({ volume }) => volume.image !== undefined,
    async setUp({ pod, spec: { volume }, directory }) {
      if (!(await isMounted(directory))) {
        const id = await files.pull(pod, volume.image ?? {})
        await mkdir(directory, { recursive: true, mode: 0o750 })
        await files.mount(id, directory)
      }
      return { path: directory, readOnly: true }
    },
    async tearDown(directory) {
      if (await isMounted(directory)) await files.unmount(directory)
    },
  }
}
