/** Finds the nodes of a live cluster that have failed before Kubernetes has noticed. */
import { keyOf } from '../../api/object.js'
import { StatusError } from '../../api/status.js'
import type { Node } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import type { ContextAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import { type ClusterCopy, type FailedNode, objectsOfKind } from '../../copy/copy.js'
import type { LiveSource } from '../../copy/read/live.js'
import { readSilentNodes } from '../../copy/read/silent-nodes.js'
import { openCluster } from '../../local/clusters.js'
import type { LocalContext } from '../../local/context.js'
import { ownClusterOf } from '../own-cluster.js'

export async function withLiveFailures(
  context: LocalContext,
  copy: ClusterCopy,
  source: LiveSource,
  access: ContextAccess,
): Promise<ClusterCopy> {
  const nodes = objectsOfKind<Node>(copy.objects, 'v1', 'Node')
  const own = await ownClusterOf(context, access)
  const hosts = own ? await failedHosts(context, own.name, nodes) : []
  const known = new Set(hosts.map(({ name }) => name))
  const others = nodes.filter((node) => !known.has(keyOf(node)))
  try {
    return { ...copy, failedNodes: [...hosts, ...(await readSilentNodes(source, others))] }
  } catch (error) {
    const reason = error instanceof StatusError && error.code === 403 ? 'listing leases is forbidden' : messageOf(error)
    const assumption = `Every Ready node still renews its Lease. That was not checked: ${reason}.`
    return { ...copy, failedNodes: hosts, assumptions: [...(copy.assumptions ?? []), assumption] }
  }
}

async function failedHosts(context: LocalContext, cluster: string, objects: readonly Node[]): Promise<FailedNode[]> {
  const monitor = openCluster(context, cluster).monitor()
  try {
    const probes = await monitor.probes()
    return [...probes.nodes, ...(probes.kwokNodes?.(objects) ?? [])].flatMap(({ name, machine, paused, partition }): FailedNode[] => {
      if (machine === 'off') return [{ name, failure: 'off' }]
      if (paused) return [{ name, failure: 'paused' }]
      return partition === undefined ? [] : [{ name, failure: 'partitioned' }]
    })
  } finally {
    monitor.close()
  }
}
