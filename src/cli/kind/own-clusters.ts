/** kind's commands see only the clusters of `quorate-kind` and of `up --config`, so that a script's clean-up leaves all others. */
import { QuorateError } from '../../base/errors.js'
import type { LocalContext } from '../../local/context.js'
import { listClusterNames, parseState } from '../../local/home/cluster-state.js'
import { clusterPaths } from '../../local/home/paths.js'

/**
 * In every release, a cluster stores a pod subnet if and only if it comes from a kind configuration, which includes the default one of
 * `quorate-kind`. Returns false if the state cannot be read.
 */
export function isKindCluster({ home }: Pick<LocalContext, 'home'>, name: string): boolean {
  if (!listClusterNames(home).includes(name)) return false
  try {
    return parseState(clusterPaths(home, name))?.settings?.podSubnet !== undefined
  } catch (error) {
    if (error instanceof QuorateError) return false
    throw error
  }
}

/** Throws QuorateError if a cluster of this name exists, but is not known to come from a kind configuration. */
export function checkKindCluster(context: Pick<LocalContext, 'home'>, name: string): void {
  if (!listClusterNames(context.home).includes(name) || isKindCluster(context, name)) return
  throw new QuorateError('NotSupported', `cluster "${name}" does not come from quorate-kind or a kind configuration`, {
    remedy: `Check the name. To manage that cluster, use Quorate's own commands, starting with \`quorate status ${name}\`.`,
  })
}
