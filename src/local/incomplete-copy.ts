/**
 * The mark of a copy that lacks some of its source's objects. It is the first file that `quorate up --from` or `--restore` writes, and it is
 * removed after all data is stored, so no interruption leaves a partial copy that looks like a whole one.
 */
import { existsSync } from 'node:fs'
import { QuorateError } from '../base/errors.js'
import { readIfPresent, remove, syncDirectory, writeFileAtomically } from '../base/node/files.js'
import { holderRecord, isHolderAlive, type LocalContext } from './context.js'
import { clusterPaths } from './home/paths.js'

function markOf({ home }: LocalContext, name: string): string {
  return clusterPaths(home, name).incompleteCopy
}

export function markCopyIncomplete(context: LocalContext, name: string): void {
  writeFileAtomically(markOf(context, name), holderRecord(context.platform), { durable: true })
}

export function markCopyComplete(context: LocalContext, name: string): void {
  remove(markOf(context, name))
  // A mark that returned after a power failure would let `up --from` replace a cluster that is in use.
  syncDirectory(clusterPaths(context.home, name).dir)
}

export function isIncompleteCopy(context: LocalContext, name: string): boolean {
  return existsSync(markOf(context, name))
}

/** Returns whether the cluster is a copy that no command will finish. Throws QuorateError ClusterBusy if its command is still running. */
export function isAbandonedCopy(context: LocalContext, name: string): boolean {
  const holder = isIncompleteCopy(context, name) ? readIfPresent(markOf(context, name)) : undefined
  if (holder === undefined) return false
  if (isHolderAlive(holder, context.platform))
    throw new QuorateError('ClusterBusy', `another command is still copying objects to cluster "${name}"`, {
      remedy: 'Wait for that command to finish, then try again.',
    })
  // The command may have finished just after the mark was read.
  return isIncompleteCopy(context, name)
}

/** Throws QuorateError CopyIncomplete or ClusterBusy if the cluster is an incomplete copy. */
export function rejectIncompleteCopy(context: LocalContext, name: string): void {
  if (isAbandonedCopy(context, name)) throw copyIncomplete(name, 'the command that created it failed or was interrupted')
}

export function copyIncomplete(name: string, reason: string): QuorateError {
  return new QuorateError('CopyIncomplete', `cluster "${name}" is an incomplete copy: ${reason}`, {
    remedy: `To replace it with a new copy, run \`quorate up ${name}\` with --from or --restore again. To remove it, run \`quorate delete ${name}\`.`,
  })
}
