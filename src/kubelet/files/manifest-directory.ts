/**
 * Loads static pods from a manifest directory, which it watches and also rescans periodically. An unreadable or invalid file is skipped,
 * and its error is logged once and stored in `errors`.
 */
import { type FSWatcher, readdirSync, type Stats, statSync, watch } from 'node:fs'
import { join } from 'node:path'
import { yamlFileMaxBytes } from '../../api/codec/yaml/yaml-file.js'
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { Pod } from '../../api/types/core-v1.js'
import { readTextFile } from '../../base/node/text-file.js'
import { warning } from '../../base/warning.js'
import { staticPodOf } from './static-pod.js'

export interface ManifestDirectoryOptions {
  readonly directory: string
  readonly nodeName: string
  readonly clock: Clock
  readonly logger: Logger
  /** The fileCheckFrequency setting. */
  readonly rescanMs?: number
  /** Returns the pod to run for a manifest that is new or has changed. */
  readonly adapt?: ((pod: Pod, file: Stats) => Pod) | undefined
  /** Called with all pods at the start and after each change. */
  onPods(pods: readonly Pod[]): void
}

/** Changes are debounced, because editors write a file in several steps. */
const settleMs = 50

export class ManifestDirectory {
  readonly #options: ManifestDirectoryOptions
  readonly #files = new Map<string, { readonly text: string; readonly pod: Pod | undefined }>()
  /** The error for each invalid file, by file name. */
  readonly errors = new Map<string, string>()
  #watcher: FSWatcher | undefined
  #settle: Cancel | undefined
  #rescan: Cancel | undefined
  #hasNotified = false

  constructor(options: ManifestDirectoryOptions) {
    this.#options = options
  }

  start(): void {
    this.#scan()
    this.#scheduleRescan()
  }

  stop(): void {
    this.#watcher?.close()
    this.#settle?.()
    this.#rescan?.()
  }

  #scheduleRescan(): void {
    this.#watch()
    this.#rescan = this.#options.clock.timer(this.#options.rescanMs ?? 20_000, () => {
      this.#scan()
      this.#scheduleRescan()
    })
  }

  /** Starts the watcher. If the directory does not exist yet, the next scan tries again. */
  #watch(): void {
    if (this.#watcher) return
    try {
      this.#watcher = watch(this.#options.directory, { persistent: false }, () => this.#changed())
      this.#watcher.on('error', () => this.#unwatch())
    } catch {
      this.#watcher = undefined
    }
  }

  #unwatch(): void {
    this.#watcher?.close()
    this.#watcher = undefined
  }

  #changed(): void {
    this.#settle?.()
    this.#settle = this.#options.clock.timer(settleMs, () => this.#scan())
  }

  #scan(): void {
    let changed = !this.#hasNotified
    const seen = new Set<string>()
    for (const name of this.#names()) {
      seen.add(name)
      if (this.#read(name)) changed = true
    }
    for (const name of this.#files.keys()) {
      if (seen.has(name)) continue
      this.#files.delete(name)
      this.errors.delete(name)
      changed = true
    }
    if (!changed) return
    this.#hasNotified = true
    this.#options.onPods([...this.#files.values()].flatMap(({ pod }) => (pod ? [pod] : [])))
  }

  #names(): string[] {
    try {
      const entries = readdirSync(this.#options.directory, { withFileTypes: true })
      return entries
        .filter((entry) => !entry.isDirectory() && !entry.name.startsWith('.'))
        .map(({ name }) => name)
        .sort()
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
        this.#options.logger.error('Unable to read config path', { path: this.#options.directory, error: messageOf(error) })
      this.#unwatch()
      return []
    }
  }

  /** True when the file has changed. */
  #read(name: string): boolean {
    const { directory, nodeName, clock, logger, adapt } = this.#options
    const file = join(directory, name)
    let text = ''
    try {
      const stats = statSync(file)
      // Opening a named pipe would block the kubelet.
      if (!stats.isFile()) throw new Error(`${file} is not a regular file`)
      text = readTextFile(file, yamlFileMaxBytes)
      if (this.#files.get(name)?.text === text) return false
      const warn = (problem: string) => logger.warn(warning('Ignoring part of a manifest', { sameAs: 'Kubernetes' }), { problem })
      const pod = staticPodOf(text, { nodeName, file, seenAtMs: clock.now(), warn })
      this.#files.set(name, { text, pod: adapt?.(pod, stats) ?? pod })
      this.errors.delete(name)
    } catch (error) {
      this.#files.set(name, { text, pod: undefined })
      if (this.errors.get(name) !== messageOf(error))
        logger.error('Could not process manifest file', { path: file, error: messageOf(error) })
      this.errors.set(name, messageOf(error))
    }
    return true
  }
}
