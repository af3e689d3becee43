/** Reloads a configuration file when it changes. */
import { type FSWatcher, watch } from 'node:fs'
import { dirname } from 'node:path'
import type { Cancel, Clock } from '../clock.js'
import { messageOf } from '../errors.js'
import type { Logger } from '../logger.js'
import type { Counter } from '../metrics.js'
import { readTextFile } from './text-file.js'
import { warning } from '../warning.js'

export interface WatchedFile {
  readonly path: string
  readonly flag: string
  readonly clock: Clock
  readonly logger: Logger
  /** Counts by "success" and "failure". */
  readonly reloads?: Counter
  /** Treats `path` as a directory, and returns its contents as one text. */
  readonly readDirectory?: () => string
  /** Applies the new contents. If it throws, the previous configuration stays in effect. */
  apply(text: string): Promise<void> | void
}

/** The polling interval, for file systems that send no change events. */
const pollIntervalMs = 60_000
/** The delay after the last change event, which lets a write finish. */
const settleMs = 50

/** Applies each new text of a file, one after the other, until the returned function is called. */
export function watchFile({ path, flag, clock, logger, reloads, readDirectory, apply }: WatchedFile, first: string): () => void {
  let present = first
  let next: Cancel | undefined
  let isEnded = false
  const reload = async () => {
    try {
      const text = readDirectory?.() ?? readTextFile(path)
      if (text === present) return
      present = text
      await apply(text)
      reloads?.inc(['success'])
      logger.info('Reloaded the configuration file', { flag, path })
    } catch (error) {
      reloads?.inc(['failure'])
      logger.error('Failed to reload the configuration file, keeping the previous configuration', { flag, path, error: messageOf(error) })
    }
  }
  let reloading = Promise.resolve()
  const scheduleReload = (ms: number) => {
    if (isEnded) return
    next?.()
    next = clock.timer(ms, () => {
      reloading = reloading.then(reload).then(() => scheduleReload(pollIntervalMs))
    })
  }
  // Watch the directory, because files are replaced rather than overwritten.
  let watcher: FSWatcher | undefined
  try {
    watcher = watch(readDirectory ? path : dirname(path), { persistent: false }, () => scheduleReload(settleMs))
    watcher.on('error', () => undefined)
  } catch (error) {
    // The host may have reached its inotify limits.
    logger.warn(warning('Failed to watch a file, so it is checked for changes once a minute', { sameAs: 'Kubernetes' }), {
      flag,
      path,
      error: messageOf(error),
    })
  }
  scheduleReload(pollIntervalMs)
  return () => {
    isEnded = true
    next?.()
    watcher?.close()
  }
}
