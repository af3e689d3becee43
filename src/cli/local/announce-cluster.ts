/**
 * Commands for local clusters ignore kubectl's current context, so those that change a cluster report which one it is. They write to
 * standard error, because scripts read their results.
 */
import { escapeLine } from '../../base/terminal-text.js'
import { otherCurrentContext } from '../../local/api/current-context.js'
import type { LocalContext } from '../../local/context.js'
import { listClusterNames } from '../../local/home/cluster-state.js'
import { clusterOf } from './cluster-option.js'

interface ChangeFlags {
  readonly cluster?: string | undefined
  /** Pass this only if the command's JSON names the cluster. */
  readonly output?: 'json' | undefined
}

/** Returns the name of the cluster that the flags select, after printing it. It warns if kubectl uses another cluster. */
export function announceCluster(context: LocalContext, { cluster, output }: ChangeFlags): string {
  const name = clusterOf(context, cluster)
  if (warnIfKubectlDiffers(context, name)) {
    const alternative = cluster === undefined ? ' To select another cluster, pass -c NAME.' : ''
    console.error(`To switch kubectl, run \`quorate kubeconfig ${name} --merge\`.${alternative}`)
  } else if (output !== 'json' && listClusterNames(context.home).includes(name)) {
    console.error(`Using the local cluster "${name}".`)
  }
  return name
}

/** Warns if kubectl's current context belongs to another cluster, and returns whether it did. */
export function warnIfKubectlDiffers(context: LocalContext, name: string): boolean {
  const current = otherCurrentContext(context, name)
  if (current === undefined) return false
  console.error(
    escapeLine(`Warning: this command acts on cluster "${name}", which is not the cluster of kubectl's current context "${current}".`),
  )
  return true
}
