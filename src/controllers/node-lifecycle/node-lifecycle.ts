/**
 * Monitors node health every --node-monitor-period. A node without a heartbeat for the grace period gets Unknown conditions, and its pods
 * are marked as not ready. Conditions become NoSchedule taints immediately, and NoExecute taints at a rate that depends on the zone's
 * health. The taint-eviction-controller evicts the pods.
 *
 * A watch event reconciles only the affected node or pod.
 */
import { keyOf } from '../../api/object.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { sameJson } from '../../api/same-json.js'
import { indexPodsByNode } from '../common/pods-by-node.js'
import type { Controller, View } from '../controller.js'
import { labelChange } from './labels.js'
import { evictKey, Monitor, nodeLifecycleDefaults, type NodeLifecycleOptions } from './monitor.js'
import { noScheduleChange, writeTaints } from './taints.js'

/** The queue key of the monitor pass. Object keys have the form "node/NAME" or "pod/NAMESPACE/NAME". */
const monitorKey = 'monitor'

export function nodeLifecycleController(options: NodeLifecycleOptions = nodeLifecycleDefaults): Controller {
  const monitor = new Monitor(options)
  return {
    name: 'node-lifecycle-controller',
    isRoutine: true,
    eventSource: 'node-controller',
    workers: 10,
    watches: [
      { resource: resources.nodes, toKeys: (object, _view, change) => (change === 'delete' ? [] : [`node/${keyOf(object)}`]), changed },
      // The monitor pass reads Leases from this cache.
      { resource: resources.leases, toKeys: () => [], changed: () => false },
      {
        resource: resources.pods,
        toKeys: (object, view, change) => (change !== 'delete' && monitor.isLost(object as Pod, view) ? [`pod/${keyOf(object)}`] : []),
        changed: (object, old) => (object as Pod).spec?.nodeName !== (old as Pod).spec?.nodeName,
      },
    ],
    start(view) {
      indexPodsByNode(view)
      view.enqueue(monitorKey)
    },
    async reconcile(key, view) {
      if (key === monitorKey) return monitor.monitorNodeHealth(view)
      if (key === evictKey) return monitor.doNoExecuteTaintingPass(view)
      const slash = key.indexOf('/')
      const name = key.slice(slash + 1)
      if (key.startsWith('node/')) return reconcileNode(name, view)
      return monitor.markPod(name, view)
    },
  }
}

/** True when an update may change taints or labels. */
function changed(object: Node, old: Node): boolean {
  return (
    object.spec?.unschedulable !== old.spec?.unschedulable ||
    !sameJson(object.spec?.taints, old.spec?.taints) ||
    !sameJson(object.metadata.labels, old.metadata.labels) ||
    !sameJson(statuses(object), statuses(old))
  )
}

const statuses = (node: Node) => (node.status?.conditions ?? []).map(({ type, status }) => [type, status])

async function reconcileNode(name: string, view: View): Promise<void> {
  const node = view.lister<Node>(resources.nodes).get(name)
  if (!node) return
  const change = noScheduleChange(node)
  if (change.add.length > 0 || change.remove.length > 0) await writeTaints(view, node, change)
  const labels = labelChange(node.metadata.labels ?? {})
  if (labels) await view.client.resource(resources.nodes).patch('', name, { type: 'merge', body: { metadata: { labels } } })
}
