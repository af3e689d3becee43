/** A lock file that names its holder, so that it can be taken over after the holder was killed. Removing the file releases the lock. */
import { createExclusively, readIfPresent, remove } from './files.js'

/** Returns whether the lock was taken. `hasDied` receives the `holder` text of the process that has the lock. */
export function tryLockFile(file: string, holder: string, hasDied: (holder: string) => boolean): boolean {
  const held = readIfPresent(file)
  // Without a second lock, two processes could both find the holder dead, and the slower one would remove the other's new lock.
  const takeover = `${file}.takeover`
  if (held !== undefined && hasDied(held) && tryLockFile(takeover, holder, hasDied)) {
    try {
      if (readIfPresent(file) === held) remove(file)
    } finally {
      remove(takeover)
    }
  }
  return createExclusively(file, holder)
}
