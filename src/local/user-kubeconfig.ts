/** The context of a cluster in the kubeconfig of the user. */
import { resolve } from 'node:path'
import { entryNamed, kubeconfigData } from '../client/kubeconfig/config.js'
import { loadKubeconfig } from '../client/kubeconfig/files.js'
import type { Kubeconfig } from '../pki/kubeconfig.js'
import { type CommonState, writeState } from './cluster-state.js'
import type { LocalContext } from './context.js'
import { readIfPresent } from '../base/node/files.js'
import { fileForContext, kubeconfigFiles, mergeKubeconfig, selectContext } from './kubeconfig-merge.js'
import type { ClusterPaths } from './paths.js'

/** A cluster of any runtime. */
export interface ClusterFiles {
  readonly state: CommonState
  readonly paths: ClusterPaths
}

function userKubeconfigs({ platform, kubeconfigVariable }: LocalContext, given: string | undefined): string[] {
  return kubeconfigFiles({ given, variable: kubeconfigVariable, listSeparator: platform.listSeparator, home: platform.home() })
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

/** As with `kubectl config`, existing entries are updated in the file that defines them. */
export async function writeContext(
  context: LocalContext,
  { state, paths }: ClusterFiles,
  given: string | undefined,
): Promise<WrittenContext> {
  const added = kubeconfigData(readIfPresent(paths.kubeconfig) ?? '', paths.kubeconfig) as unknown as Kubeconfig
  const name = added['current-context']
  const file = resolve(userKubeconfig(context, given))
  const entriesFile = resolve(userKubeconfigs(context, given).find((each) => defines(each, name)) ?? file)
  if (entriesFile !== file) await mergeKubeconfig(entriesFile, { ...added, 'current-context': '' }, context.clock)
  const before = await (entriesFile === file ? mergeKubeconfig(file, added, context.clock) : selectContext(file, name, context.clock))
  const mergedInto = [...new Set([...state.mergedInto, file, entriesFile])]
  if (mergedInto.length > state.mergedInto.length) writeState(paths, { ...state, mergedInto })
  return { file, entriesFile, before }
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
