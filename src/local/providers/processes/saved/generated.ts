/** The facts that saving and restoring a simulated cluster share. */
import { etcdManifest, etcdManifestPath, nodeConfiguration } from '../create.js'
import type { ClusterState, ControlPlane } from '../state.js'

export const snapshotPart = 'store/snapshot.db'

/** Returns the text of the files that follow from a cluster's state, by their paths in a node's root. */
export function generatedFiles(state: ClusterState, node: ControlPlane): Partial<Record<string, string>> {
  const { store, etcdVersion } = state
  const etcd = store === 'stacked' && etcdVersion ? { [etcdManifestPath]: etcdManifest(state, node, etcdVersion) } : {}
  return { ...nodeConfiguration(state, node), ...etcd }
}
