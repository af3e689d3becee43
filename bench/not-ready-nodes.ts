/** Finds the nodes that stop being Ready. It uses a watch, because polling would miss a node that recovers quickly. */
import type { Node } from '../src/api/types/core-v1.js'
import type { Cluster } from './cluster.js'
import { until } from './processes.js'
import { isReady } from './workload.js'

const marker = 'end-of-watch'

/** Starts to watch. The returned function ends the watch and counts the nodes. It rejects if the watch may have missed a change. */
export async function watchNotReadyNodes(cluster: Cluster): Promise<() => Promise<number>> {
  const list = await cluster.request<{ items: Node[]; metadata: { resourceVersion: string } }>('GET', '/api/v1/nodes')
  const wasReady = new Set(list.items.filter(isReady).map(({ metadata }) => metadata?.name))
  const notReady = new Set<string | undefined>()
  let sawMarker = false
  let ended = false

  const onChange = (node: Node): void => {
    const name = node.metadata?.name
    if (name === marker) sawMarker = true
    else if (isReady(node)) wasReady.add(name)
    else if (wasReady.has(name)) notReady.add(name)
  }
  const path = `/api/v1/nodes?watch=1&timeoutSeconds=86400&resourceVersion=${list.metadata.resourceVersion}`
  const close = cluster.watch(path, onChange, () => {
    ended = true
  })

  return async () => {
    // Events arrive in order, so the event of one more node proves that the watch has delivered all earlier changes.
    await cluster.request('POST', '/api/v1/nodes', { apiVersion: 'v1', kind: 'Node', metadata: { name: marker } })
    await until('the watch of the nodes is up to date', 120_000, async () => sawMarker || ended)
    close()
    if (!sawMarker) throw new Error(`the API server closed the watch of the nodes early, after ${notReady.size} nodes went NotReady`)
    return notReady.size
  }
}
