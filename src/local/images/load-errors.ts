import { QuorateError } from '../../base/errors.js'
import { escapeLine } from '../../base/terminal-text.js'

/** Returns the error of a step of `quorate load`. If the cause is a full disk, it replaces the remedy with one that names `disk`. */
export function loadFailed(action: string, cause: string, remedy: string, disk: string): QuorateError {
  const isFull = /no space left|quota exceeded|not enough space/i.test(cause)
  return new QuorateError('LoadFailed', `cannot ${escapeLine(action)}: ${isFull ? 'the disk is full: ' : ''}${cause}`, {
    remedy: isFull ? `Free up space on the disk of ${disk}, then run the command again.` : remedy,
  })
}
