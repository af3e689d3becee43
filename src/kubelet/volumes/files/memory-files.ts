import { lstat, mkdir, readlink, rm, rmdir, statfs, symlink } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { type Mounter, mountWithoutSwap } from '../mounter.js'
import { podDirectory } from '../pod-resources.js'

/**
 * Stores in-memory volumes in one tmpfs for the whole node. Each volume has a directory there, with a symbolic link where upstream would
 * mount a separate tmpfs. A container sees only its volume's directory.
 *
 * Separate mounts would each need a mount and an umount process, and every container start copies all of the node's mounts.
 */
export interface MemoryFilesOptions {
  /** --root-dir */
  readonly rootDir: string
  readonly mounter: Mounter
}

/** TMPFS_MAGIC from linux/magic.h. */
const tmpfsMagic = 0x01021994

export class MemoryFiles {
  readonly #options: MemoryFilesOptions
  /** The mount in progress. */
  #mounting: Promise<void> | undefined

  constructor(options: MemoryFilesOptions) {
    this.#options = options
  }

  /** Returns the in-memory directory for a pod's volume directory, and links to it. */
  async place(directory: string): Promise<string> {
    const found = await lstat(directory).catch(() => undefined)
    if (found?.isDirectory()) {
      // If removal fails, an earlier kubelet mounted a separate tmpfs here, and containers still use it.
      const isRemoved = await rmdir(directory).then(
        () => true,
        () => false,
      )
      if (!isRemoved) return directory
    }
    await (this.#mounting ??= this.#mount().finally(() => {
      this.#mounting = undefined
    }))
    const place = this.#placeOf(directory)
    await mkdir(place, { recursive: true, mode: 0o750 })
    if (found?.isSymbolicLink()) return place
    await mkdir(dirname(directory), { recursive: true, mode: 0o750 })
    await symlink(place, directory)
    return place
  }

  async remove(directory: string): Promise<void> {
    if ((await readlink(directory).catch(() => undefined)) === undefined) return this.#options.mounter.unmount(directory)
    await rm(this.#placeOf(directory), { recursive: true, force: true })
    await rm(directory, { force: true })
  }

  get #root(): string {
    return join(this.#options.rootDir, 'memory')
  }

  /** Uses a flat name such as "UID~volumes~kubernetes.io~secret~NAME", so that teardown leaves no parent directories. */
  #placeOf(directory: string): string {
    return join(this.#root, relative(podDirectory(this.#options.rootDir, ''), directory).replaceAll('/', '~'))
  }

  async #mount(): Promise<void> {
    const { mounter } = this.#options
    await mkdir(this.#root, { recursive: true, mode: 0o750 })
    if ((await statfs(this.#root)).type === tmpfsMagic) return
    await mountWithoutSwap(mounter, { source: 'tmpfs', target: this.#root, type: 'tmpfs', options: ['mode=0750'] })
  }
}
