/** Protects the volumes of a `--runtime cri` node that an earlier release started. */
import { firstProcessOfNode } from '../../linux/container-host/namespaces.js'
import { keepingLegacyVolumes } from '../../linux/legacy-volumes.js'
import type { ProcessCluster } from './process-cluster.js'

/** Returns the result of `end`, which stops or kills the named process. If that is such a node, its volumes are saved. */
export function keepingVolumes<T>({ state, paths, processes }: ProcessCluster, name: string, end: () => Promise<T>): Promise<T> {
  const node = state.realNode?.runtime === 'cri' && name === state.realNode.name ? processes.running(name) : undefined
  return node ? keepingLegacyVolumes({ pid: firstProcessOfNode(node.pid), disk: paths.node(name) }, end) : end()
}
