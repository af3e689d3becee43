/** Chooses the package that Vagrant VMs install. A VM sees the Vagrantfile's directory as /vagrant, and no other file of this machine. */
import { existsSync } from 'node:fs'
import { basename, isAbsolute, relative, resolve, sep } from 'node:path'
import { type Warning, warning } from '../../base/warning.js'
import { isTarballPath, readTarball } from './tarball.js'

export interface VagrantPackage {
  /** The argument of `npm install` in the VM. */
  readonly spec: string
  /** A tarball that must be written next to the Vagrantfile. */
  readonly file?: { readonly name: string; readonly content: Uint8Array }
  readonly warning?: Warning
}

const syncedFolder = '/vagrant/'

/** Returns the package for a tarball that is not yet next to the Vagrantfile. */
export function shippedPackage(name: string, content: Uint8Array): VagrantPackage {
  return { spec: syncedFolder + name, file: { name, content } }
}

/** Returns the package for the value of --package. `dir` is the Vagrantfile's directory. Throws if a tarball is unreadable. */
export function specifiedPackage(spec: string, dir: string): VagrantPackage {
  if (!isTarballPath(spec)) return { spec }
  const path = resolve(dir, spec.startsWith(syncedFolder) ? spec.slice(syncedFolder.length) : spec)
  // A custom box can contain the tarball.
  if (spec.startsWith('/') && !spec.startsWith(syncedFolder) && !existsSync(path))
    return {
      spec,
      warning: warning(`${spec} does not exist on this machine. Provisioning fails unless the box contains that file.`, {
        chosenWith: '--package',
      }),
    }
  const content = readTarball(path)
  const inDir = relative(dir, path)
  if (isAbsolute(inDir) || inDir.startsWith(`..${sep}`)) return shippedPackage(basename(path), content)
  return { spec: syncedFolder + inDir.replaceAll(sep, '/') }
}
