/** Configuration files that may change while the server runs. */
import { watch } from 'node:fs'
import { dirname } from 'node:path'
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { Counter } from '../../base/metrics.js'
import { readTextFile } from '../../base/node/text-file.js'

export interface WatchedFile {
  readonly path: string
  readonly flag: string
  readonly clock: Clock
  readonly logger: Logger
  /** Counts by "success" and "failure". */
  readonly reloads?: Counter
  /** Takes the new text; what it throws leaves the old one in force. */
  apply(text: string): Promise<void> | void
}

/** Looked at when the system tells of a change, and in any case so often: some file systems tell nothing. */
const lookEveryMs = 60_000
/** A file that is being written is read once it is at rest. */
const settleMs = 50

/** Applies each new text of a file, one after the other, until the returned function is called. */
export function watchFile({ path, flag, clock, logger, reloads, apply }: WatchedFile, first: string): () => void {
  let present = first
  let next: Cancel | undefined
  let isEnded = false
  const look = async () => {
    try {
      const text = readTextFile(path)
      if (text === present) return
      present = text
      await apply(text)
      reloads?.inc(['success'])
      logger.info('Configuration was read again', { flag, path })
    } catch (error) {
      reloads?.inc(['failure'])
      logger.error('Configuration cannot be read again; the one before stays', { flag, path, error: messageOf(error) })
    }
  }
  let looking = Promise.resolve()
  const lookIn = (ms: number) => {
    if (isEnded) return
    next?.()
    next = clock.timer(ms, () => {
      looking = looking.then(look).then(() => lookIn(lookEveryMs))
    })
  }
  // The folder, since files are replaced and not written over.
  const watcher = watch(dirname(path), { persistent: false }, () => lookIn(settleMs))
  watcher.on('error', () => undefined)
  lookIn(lookEveryMs)
  return () => {
    isEnded = true
    next?.()
    watcher.close()
  }
}
