/** Manages a local cluster's context in the user's kubeconfig. */
import { resolve } from 'node:path'
import { readIfPresent } from '../../base/node/files.js'
import { warning, warningLine } from '../../base/warning.js'
import { entryNamed, kubeconfigData } from '../../client/kubeconfig/config.js'
import { loadKubeconfig } from '../../client/kubeconfig/files.js'
import type { Kubeconfig } from '../../pki/kubeconfig.js'
import { kindContextName, kindEntriesOwner, withKindEntries } from '../config/kind/context-entries.js'
import { clusterUnknown, type LocalContext, withClusterLock } from '../context.js'
import { type CommonState, writeState, contextName, parseState } from '../home/cluster-state.js'
import type { ClusterPaths } from '../home/paths.js'
import { fileForContext, kubeconfigFiles, mergeKubeconfig, removeContext, selectContext } from './kubeconfig-merge.js'

/** A cluster of any runtime. */
export interface ClusterFiles {
  readonly state: CommonState
  readonly paths: ClusterPaths
}

/** Returns the files that kubectl reads. `given` is the value of --kubeconfig. */
export function userKubeconfigs({ platform, kubeconfigVariable }: LocalContext, given: string | undefined): string[] {
  return kubeconfigFiles({ given, variable: kubeconfigVariable, listSeparator: platform.listSeparator, home: platform.kubectlHome() })
}

/** Returns the file that receives new entries and current-context. */
export function userKubeconfig(context: LocalContext, given: string | undefined): string {
  return fileForContext(userKubeconfigs(context, given))
}

export interface WrittenContext {
  /** The file in which current-context was set. */
  readonly file: string
  /** The file that has the cluster's entries. It differs from `file` if a later file of $KUBECONFIG already had them. */
  readonly entriesFile: string
  /** The context that was current, or ''. */
  readonly before: string
}

/** Returns the kubeconfig in the cluster's directory. `server` replaces the URL of the API. */
export function ownKubeconfig({ kubeconfig }: ClusterPaths, server?: string): Kubeconfig {
  const config = kubeconfigData(readIfPresent(kubeconfig) ?? '', kubeconfig) as unknown as Kubeconfig
  return server ? { ...config, clusters: config.clusters.map((entry) => ({ ...entry, cluster: { ...entry.cluster, server } })) } : config
}

/** Returns the user's kubeconfig file in which the name kind-NAME belongs to another cluster, if there is one. */
export function findKindConflict(context: LocalContext, cluster: string, given: string | undefined): string | undefined {
  return userKubeconfigs(context, given).find((file) => kindEntriesOwner(file, cluster) === 'other')
}

/** Returns the warning for a result of `findKindConflict`. */
export function kindConflictWarning(cluster: string, file: string): string {
  const kind = kindContextName(cluster)
  const text =
    `${kind} in ${file} belongs to another cluster, and was left unchanged. Use the context ${contextName(cluster)}, or ` +
    `remove the cluster, user and context named ${kind} and run \`quorate kind export kubeconfig --name ${cluster}\`.`
  return warningLine(warning(text, { changesNoResult: 'the current context leads to the new cluster' }))
}

/**
 * As with `kubectl config`, existing entries are updated in the file that defines them, and so are their copies named kind-NAME.
 * `asKind` adds those copies and switches to their context. Check `findKindConflict` first.
 */
export async function writeContext(
  context: LocalContext,
  { state, paths }: ClusterFiles,
  given: string | undefined,
  { asKind = false, server }: { readonly asKind?: boolean; readonly server?: string | undefined } = {},
): Promise<WrittenContext> {
  const own = ownKubeconfig(paths, server)
  const name = asKind ? kindContextName(state.name) : own['current-context']
  const file = resolve(userKubeconfig(context, given))
  const entriesFile = resolve(userKubeconfigs(context, given).find((each) => defines(each, own['current-context'])) ?? file)
  const hasCopies = asKind || kindEntriesOwner(entriesFile, state.name) === 'quorate'
  const added = { ...(hasCopies ? withKindEntries(own, state, server) : own), 'current-context': name }
  const mergedInto = [...new Set([...state.mergedInto, file, entriesFile])]
  const hasNewFile = mergedInto.length > state.mergedInto.length
  // The files are recorded first, so that `delete` also finds the credentials that an interrupted command merged.
  if (hasNewFile) writeState(paths, { ...state, mergedInto })
  try {
    if (entriesFile !== file) await mergeKubeconfig(entriesFile, { ...added, 'current-context': '' }, context.clock)
    const before = await (entriesFile === file ? mergeKubeconfig(file, added, context.clock) : selectContext(file, name, context.clock))
    return { file, entriesFile, before }
  } catch (error) {
    // A file that cannot be edited would make `delete` fail too.
    if (hasNewFile) writeState(paths, state)
    throw error
  }
}

/** Like `writeContext`, for a caller that does not hold the cluster's lock, and whose copy of the state may be outdated. */
export const writeContextWithLock: typeof writeContext = (context, { state: { name }, paths }, given, options) =>
  withClusterLock(context, name, () => {
    const state = parseState(paths)
    if (!state) throw clusterUnknown(context, name)
    return writeContext(context, { state, paths }, given, options)
  })

/** Removes a cluster's entries from these files. The entries of a real kind cluster with the same name stay. */
export async function removeContexts({ clock }: LocalContext, cluster: string, files: readonly string[]): Promise<void> {
  // A file without the copies can still have their name as its current context.
  const hasCopies = files.some((file) => kindEntriesOwner(file, cluster) === 'quorate')
  for (const file of files) {
    if (hasCopies && kindEntriesOwner(file, cluster) !== 'other') await removeContext(file, kindContextName(cluster), clock)
    await removeContext(file, contextName(cluster), clock)
  }
}

function defines(file: string, name: string): boolean {
  try {
    const { clusters, users, contexts } = loadKubeconfig(file)
    return entryNamed<unknown>([...clusters, ...users, ...contexts], name) !== undefined
  } catch {
    // A file that is missing or invalid matters only if it is the one to be written.
    return false
  }
}
