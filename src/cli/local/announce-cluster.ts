/** Commands that change a local cluster report which one it is. They write to standard error, because scripts read their results. */
import { warning, warningLine } from '../../base/warning.js'
import { currentContext } from '../../local/api/current-context.js'
import type { LocalContext } from '../../local/context.js'
import { listClusterNames } from '../../local/home/cluster-state.js'
import { clusterToChange } from '../../local/implied-cluster.js'

interface ChangeFlags {
  readonly cluster?: string | undefined
  /** Pass this only if the command's JSON names the cluster. */
  readonly output?: 'json' | undefined
}

/** Returns the name of the cluster that the flags select, after printing it. It warns if kubectl uses another cluster. */
export function announceCluster(context: LocalContext, { cluster, output }: ChangeFlags): string {
  const name = cluster ?? clusterToChange(context)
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
  const current = currentContext(context)
  if (!current || current.cluster === name || !listClusterNames(context.home).includes(name)) return false
  const text = `this command acts on cluster "${name}", which is not the cluster of kubectl's current context "${current.name}".`
  console.error(
    warningLine(warning(text, { changesNoResult: 'the user named the cluster, or kubectl uses none that the command can change' })),
  )
  return true
}
