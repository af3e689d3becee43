/** Keeps the copies of a cluster's context in users' kubeconfigs up to date. */
import { messageOf } from '../../base/errors.js'
import { readTextFileIfPresent } from '../../base/node/text-file.js'
import { type Warning, warning } from '../../base/warning.js'
import { entryNamed, parseKubeconfig } from '../../client/kubeconfig/config.js'
import { selectContext } from './kubeconfig-merge.js'
import { type ClusterFiles, writeContext } from './user-kubeconfig.js'
import type { LocalContext } from '../context.js'
import { contextName } from '../home/cluster-state.js'

export interface RefreshedContexts {
  readonly refreshed: string[]
  /** One for each file that could not be updated. */
  readonly warnings: Warning[]
}

/**
 * Merges the context again into each kubeconfig that still has it and whose text `isStale`. The file's current context stays. A file
 * that cannot be updated does not keep the cluster from starting.
 */
export async function refreshMergedContexts(
  context: LocalContext,
  cluster: ClusterFiles,
  isStale: (text: string) => boolean,
): Promise<RefreshedContexts> {
  const { name, mergedInto } = cluster.state
  const result: RefreshedContexts = { refreshed: [], warnings: [] }
  for (const file of mergedInto) {
    try {
      const text = readTextFileIfPresent(file) ?? ''
      // A file that does not parse is worth a warning only if it mentions this cluster.
      if (!text.includes(contextName(name))) continue
      if (!entryNamed(parseKubeconfig(text, file).contexts, contextName(name)) || !isStale(text)) continue
      const { before } = await writeContext(context, cluster, file)
      await selectContext(file, before, context.clock)
      result.refreshed.push(file)
    } catch (error) {
      const merge = `quorate kubeconfig ${name} --kubeconfig FILE`
      const text = `Could not update the kubeconfig ${file}: ${messageOf(error)}. Fix the file, then run \`${merge}\`.`
      result.warnings.push(
        warning(text, { changesNoResult: 'the file is from an earlier command, and `up` fails if it cannot write its own' }),
      )
    }
  }
  return result
}
