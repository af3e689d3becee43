/** The CNI configuration directory (/etc/cni/net.d). Writes are atomic, so a runtime never sees a partial file. */
import { mkdirSync, watch } from 'node:fs'
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { conflistName, isOtherConfig } from './conflist.js'
import { type CniConfig, parseCniConfig } from './other-network.js'

export class ConfDir {
  readonly #path: string

  constructor(path: string) {
    this.#path = path
  }

  async files(): Promise<string[]> {
    return orMissing(readdir(this.#path), [])
  }

  /** Returns the configurations that the built-in network did not write. */
  async others(): Promise<CniConfig[]> {
    const read = async (name: string): Promise<CniConfig> =>
      parseCniConfig(name, await readFile(join(this.#path, name), 'utf8').catch(() => ''))
    return Promise.all((await this.files()).filter(isOtherConfig).map(read))
  }

  /** Calls `onChange` when one of those configurations changes. Throws if the kernel allows no more watches. */
  watchOthers(onChange: () => void, signal: AbortSignal): void {
    mkdirSync(this.#path, { recursive: true })
    watch(this.#path, { signal }, (_, name) => {
      if (name !== null && isOtherConfig(name)) onChange()
    }).on('error', onChange)
  }

  /** Writes the file if its contents differ, and returns whether it did. */
  async write(text: string, name: string = conflistName): Promise<boolean> {
    const file = join(this.#path, name)
    if ((await orMissing(readFile(file, 'utf8'), undefined)) === text) return false
    await mkdir(this.#path, { recursive: true })
    // Runtimes load only .conf, .conflist and .json files, so they ignore this one.
    const draft = join(this.#path, `.${name}.tmp`)
    await writeFile(draft, text)
    await rename(draft, file)
    return true
  }

  remove(name: string = conflistName): Promise<void> {
    return rm(join(this.#path, name), { force: true })
  }
}

/** Returns `otherwise` if the file or directory does not exist. */
export async function orMissing<T, U>(read: Promise<T>, otherwise: U): Promise<T | U> {
  try {
    return await read
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return otherwise
    throw error
  }
}
