import { type Stats } from 'node:fs'
import { chmod, mkdir, open, stat } from 'node:fs/promises'
import { isProvisionedDirectory } from '../../../api/provisioned-volumes.js'
import type { HostPathVolumeSource } from '../../../api/types/core-v1.js'
import type { VolumeType } from '../volume-type.js'
import { type HostPaths, provisionedDirectories } from './provisioned.js'

/** Checks or creates a host path according to its type. The path is never unmounted or removed. */
export function hostPathVolume(paths: HostPaths): VolumeType {
  const prepareProvisioned = provisionedDirectories(paths)
  return {
    plugin: 'kubernetes.io/host-path',
    handles: ({ volume, persistent }) => volume.hostPath !== undefined || persistent?.spec?.hostPath !== undefined,
    async setUp({ spec: { volume, persistent, readOnly } }) {
      const source = volume.hostPath ?? persistent?.spec?.hostPath
      if (!source) throw new Error('the volume is not a hostPath volume')
      if (source.path.split('/').includes('..')) throw new Error(`path must not contain '..': ${source.path}`)
      const isProvisioned = persistent !== undefined && isProvisionedDirectory(persistent)
      const path = isProvisioned ? await prepareProvisioned(source.path) : paths.resolve(source.path)
      await checkHostPath(path, source)
      return { path, readOnly, selinuxRelabel: false }
    },
    tearDown: () => Promise.resolve(),
  }
}

const kinds: Readonly<Record<string, readonly [is: (found: Stats) => boolean, what: string]>> = {
  Directory: [(found) => found.isDirectory(), 'a directory'],
  DirectoryOrCreate: [(found) => found.isDirectory(), 'a directory'],
  File: [(found) => found.isFile(), 'a file'],
  FileOrCreate: [(found) => found.isFile(), 'a file'],
  Socket: [(found) => found.isSocket(), 'a socket file'],
  CharDevice: [(found) => found.isCharacterDevice(), 'a character device'],
  BlockDevice: [(found) => found.isBlockDevice(), 'a block device'],
}

async function checkHostPath(path: string, { path: shown, type }: HostPathVolumeSource): Promise<void> {
  if (!type) return
  const kind = kinds[type]
  if (!kind) throw new Error(`${type} is an invalid volume type`)
  let found = await stat(path).catch(() => undefined)
  if (!found && type === 'DirectoryOrCreate') {
    await mkdir(path, { recursive: true, mode: 0o755 })
    await chmod(path, 0o755)
  } else if (!found && type === 'FileOrCreate') {
    await (await open(path, 'a', 0o644)).close()
  }
  found ??= await stat(path).catch(() => undefined)
  if (!found) throw new Error(`hostPath ${shown} doesn't exist`)
  const [is, what] = kind
  if (!is(found)) throw new Error(`hostPath type check failed: ${shown} is not ${what}`)
}
