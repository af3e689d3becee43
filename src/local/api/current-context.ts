/** Finds the local clusters to which the user's kubeconfig leads. It contacts no server and runs no credential plugin. */
import { statSync } from 'node:fs'
import { type Cluster, currentCluster, entryNamed } from '../../client/kubeconfig/config.js'
import { loadKubeconfig, loadKubeconfigs } from '../../client/kubeconfig/files.js'
import { kindContextName } from '../config/kind/context-entries.js'
import type { LocalContext } from '../context.js'
import { contextName, listClusterNames, parseState } from '../home/cluster-state.js'
import { clusterPaths } from '../home/paths.js'
import { isInBlock } from '../home/port-allotment.js'
import { userKubeconfigs } from './user-kubeconfig.js'

export interface CurrentContext {
  readonly name: string
  /** The cluster of this home to which it leads, if any. */
  readonly cluster: string | undefined
}

/** Returns undefined if kubectl has no current context. */
export function currentContext(context: LocalContext): CurrentContext | undefined {
  const config = readUserKubeconfig(context, undefined)
  if (!config?.currentContext) return undefined
  const entry = entryNamed(config.clusters, entryNamed(config.contexts, config.currentContext)?.value.cluster)
  const matches = listClusterNames(context.home).filter((name) => entry && leadsTo(entry.value, context, name))
  // An address in an engine's network does not distinguish a cluster from its copies.
  const named = matches.find((name) => [contextName(name), kindContextName(name)].includes(entry?.name ?? ''))
  return { name: config.currentContext, cluster: named ?? matches[0] }
}

/** Returns undefined if the files are missing or invalid, because the commands must also work then. */
export function readUserKubeconfig(context: LocalContext, given: string | undefined): ReturnType<typeof loadKubeconfigs> {
  try {
    // Reading a pipe could block the command, or consume its input.
    return loadKubeconfigs(userKubeconfigs(context, given).filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile()))
  } catch {
    return undefined
  }
}

/** Returns whether the file has entries with a cluster's names, and all of them lead to it, as in a copy of the user's kubeconfig. */
export function hasEntriesOf(context: LocalContext, file: string, cluster: string): boolean {
  const names = [kindContextName(cluster), contextName(cluster)]
  const entries = readUserKubeconfig(context, file)?.clusters.filter(({ name }) => names.includes(name)) ?? []
  return entries.length > 0 && entries.every(({ value }) => value['certificate-authority-data'] && leadsTo(value, context, cluster))
}

/** Returns the port of a server on this machine. */
export function loopbackPort({ server = '' }: Cluster): number | undefined {
  const [, port] = /^https:\/\/(?:localhost|127(?:\.\d+){3}|0\.0\.0\.0|\[::1?]):(\d+)/.exec(server) ?? []
  return port === undefined ? undefined : Number(port)
}

/** Both the CA and the port must match. Copies share a CA, and clusters that run at different times can share a port. */
function leadsTo(entry: Cluster, { home }: LocalContext, name: string): boolean {
  const paths = clusterPaths(home, name)
  try {
    const own = currentCluster(loadKubeconfig(paths.kubeconfig))?.value
    if (!own) return false
    const [ownCa, ca] = [own['certificate-authority-data'], entry['certificate-authority-data']]
    if (!ownCa || !ca) return own.server === entry.server
    if (!ca.includes(ownCa.trim())) return false
    const port = loopbackPort(entry)
    const state = parseState(paths)
    return port === undefined || port === loopbackPort(own) || (!!state && isInBlock(port, state.portBlock))
  } catch {
    // A damaged cluster must not keep a command from reaching the others.
    return false
  }
}
