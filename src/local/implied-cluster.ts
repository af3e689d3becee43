/**
 * Chooses the cluster of a command that names none. That is `default`, or the only cluster. A cluster that is merely left over from the
 * `up` or `delete` of another one does not count for commands that change it, so that a clean-up can run twice, or after a failed `up`.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { QuorateError } from '../base/errors.js'
import { remove, writeFileAtomically } from '../base/node/files.js'
import { currentContext } from './api/current-context.js'
import { defaultClusterName, type LocalContext } from './context.js'
import { listClusterNames } from './home/cluster-state.js'
import { clustersDirectory } from './home/paths.js'

/** This file exists if the last `up` or `delete` left clusters that it did not concern. */
function leftOverMark({ home }: LocalContext): string {
  return join(home, 'other-clusters')
}

/** Call it before `up` or `delete` does anything that can fail. */
export function recordSubject(context: LocalContext, name: string): void {
  const mark = leftOverMark(context)
  // The command itself reports a home that it cannot create.
  const hasOthers = existsSync(clustersDirectory(context.home)) && listClusterNames(context.home).some((each) => each !== name)
  if (hasOthers === existsSync(mark)) return
  if (hasOthers) writeFileAtomically(mark, '')
  else remove(mark)
}

/** Returns the cluster of a command that only reads. */
export function impliedClusterName({ home }: LocalContext): string {
  const [only = defaultClusterName, second] = listClusterNames(home)
  return second === undefined ? only : defaultClusterName
}

/** Returns the cluster of a command that changes it. Throws QuorateError if kubectl uses another local cluster. */
export function clusterToChange(context: LocalContext): string {
  const name = impliedClusterName(context)
  return currentContext(context)?.cluster === name ? name : clusterToDelete(context)
}

/** Unlike in `clusterToChange`, kubectl's context cannot select a cluster, because it may have moved since the last `delete`. */
export function clusterToDelete(context: LocalContext): string {
  const name = existsSync(leftOverMark(context)) ? defaultClusterName : impliedClusterName(context)
  const used = currentContext(context)?.cluster
  if (used !== undefined && used !== name && listClusterNames(context.home).includes(name))
    throw new QuorateError('BadUsage', `cannot choose a cluster: the default is "${name}", but kubectl uses "${used}"`, {
      remedy: `Pass -c ${used} or -c ${name}.`,
    })
  return name
}
