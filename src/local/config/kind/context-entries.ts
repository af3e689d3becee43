/**
 * The kubeconfig entries named kind-NAME, which scripts and Skaffold look for. They are copies of the entries named quorate-NAME. A
 * second context would not be enough, because Skaffold takes the name for `kind load` from the cluster entry.
 */
import { joinHostPort } from '../../../base/host-port.js'
import { readTextFileIfPresent } from '../../../base/node/text-file.js'
import { isRecord } from '../../../base/record.js'
import { kubeconfigData } from '../../../client/kubeconfig/config.js'
import type { Kubeconfig } from '../../../pki/kubeconfig.js'
import { renamed } from '../../api/kubeconfig-merge.js'
import type { CommonState } from '../../home/cluster-state.js'

/** Distinguishes the copies from the entries of a real kind cluster. kubectl keeps extensions, and kind replaces a whole entry. */
const marker = { name: 'quorate', extension: { provider: 'quorate' } }

export function kindContextName(cluster: string): string {
  return `kind-${cluster}`
}

/** Returns the API's URL in the copies. As in kind, it has the `apiServerAddress`, which scripts replace or pass to other machines. */
export function kindApiUrl({ settings, apiPort }: CommonState): string {
  return `https://${joinHostPort(settings?.apiAddress ?? '127.0.0.1', apiPort)}`
}

/** Returns a cluster's own kubeconfig with the copies added, and with their context as the current one. */
export function withKindEntries(config: Kubeconfig, state: CommonState, givenServer?: string): Kubeconfig {
  const server = givenServer ?? (state.settings?.apiAddress ? kindApiUrl(state) : undefined)
  const changes = { ...(server ? { server } : {}), extensions: [marker] }
  const copy = renamed(config, kindContextName(state.name))
  return {
    ...copy,
    clusters: [...config.clusters, ...copy.clusters.map((entry) => ({ ...entry, cluster: { ...entry.cluster, ...changes } }))],
    users: [...config.users, ...copy.users],
    contexts: [...config.contexts, ...copy.contexts],
  }
}

/** Returns who wrote the entries named kind-NAME in a file, or undefined if it has none. */
export function kindEntriesOwner(file: string, cluster: string): 'quorate' | 'other' | undefined {
  const name = kindContextName(cluster)
  const { clusters, users, contexts } = readData(file)
  const settings = itemNamed(clusters, name)?.cluster
  if (isRecord(settings) && itemNamed(settings.extensions, marker.name)) return 'quorate'
  return [clusters, users, contexts].some((list) => itemNamed(list, name)) ? 'other' : undefined
}

function itemNamed(list: unknown, name: string): Record<string, unknown> | undefined {
  return Array.isArray(list) ? list.filter(isRecord).find((item) => item.name === name) : undefined
}

function readData(file: string): Record<string, unknown> {
  try {
    return kubeconfigData(readTextFileIfPresent(file) ?? '', file)
  } catch {
    // An attempt to change such a file reports the problem.
    return {}
  }
}
