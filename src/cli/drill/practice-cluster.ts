import { QuorateError } from '../../base/errors.js'
import { checkClusterName, hasLabFormat, parseState } from '../../local/cluster-state.js'
import type { LocalContext } from '../../local/context.js'
import { clusterPaths } from '../../local/paths.js'
import { clusterOf } from '../local/cluster-option.js'

/** Returns the name of the cluster that a drill command acts on. Throws QuorateError NotSupported for a cluster of `--runtime hosts`. */
export function practiceClusterName(context: LocalContext, flag: string | undefined): string {
  const name = clusterOf(context, flag)
  checkClusterName(name)
  if (!hasLabFormat(parseState(clusterPaths(context.home, name)))) return name
  const other = name === 'practice' ? 'drills' : 'practice'
  throw new QuorateError('NotSupported', `drills need a cluster with simulated workers, but cluster "${name}" uses --runtime hosts`, {
    remedy: `Create one with \`quorate up ${other}\`, then run \`quorate drill start -c ${other}\`.`,
  })
}
