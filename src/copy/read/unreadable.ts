/** Describes the paths that cannot be read. */
import { posix } from 'node:path'
import { QuorateError } from '../../base/errors.js'
import { fileErrorText } from '../../base/node/system-errors.js'
import type { Effect } from '../copy.js'
import { type Fate, irrelevant, unread } from './ledger.js'
import { hasManifestName, mayHoldObjects } from './signs.js'
import type { TreeLink } from './trees/tree.js'

export const formatsRemedy =
  'Pass manifests, or the output of "kubectl get -o yaml", "kubectl get -o json", "kubectl cluster-info dump", Troubleshoot, must-gather or Sonobuoy.'

export function unusable(cause: unknown, path: string): QuorateError {
  if (cause instanceof QuorateError) return cause
  return new QuorateError('FileUnreadable', `cannot ${fileErrorText(cause, path)}`, { remedy: formatsRemedy, cause })
}

/** Returns the fate of a file that should have had objects. */
export function unreadableFile(error: unknown, source: string, effect: Effect = { subject: source }): Fate {
  return unread('These files cannot be read', 'Correct or remove them.', { detail: unusable(error, source).message, effect })
}

/** Returns the fate of a link that is not followed. `listed` has the paths of the visible files of its tree, and their directories. */
export function linkFate({ path, source, target }: TreeLink, listed: ReadonlySet<string>, mayHaveObjects: boolean): Fate {
  const resolved = posix.join(posix.dirname(path), target)
  const isRelative = !target.startsWith('/')
  // The name of a file decides whether it is parsed, so the target does not stand for a link with a more telling name.
  if (isRelative && listed.has(resolved) && (hasManifestName(resolved) || !hasManifestName(path)))
    return irrelevant('These links lead to other parts of the input')
  const mayBeDirectory = isRelative && !/\.\w+$/.test(path)
  const gap = mayHaveObjects && (mayHoldObjects(path) || mayBeDirectory) ? { effect: { subject: source } } : undefined
  const reason = gap ? 'These links cannot be followed' : 'These links to other files cannot be followed'
  return unread(reason, 'Replace them with their targets, or remove them.', gap)
}
