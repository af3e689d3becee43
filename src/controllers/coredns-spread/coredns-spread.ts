/**
 * Moves a CoreDNS replica when all replicas share a node and another node can run one. `init` starts them on the first node, and their
 * anti-affinity acts only when a pod is scheduled. The controller deletes one pod and leaves the choice of node to the scheduler.
 * Upstream has no such controller.
 */
import { isReady } from '../../api/conditions.js'
import { requiredNodeMatcher, untoleratedTaint } from '../../api/selectors/node.js'
import { hasReason } from '../../api/status.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { isPodActive } from '../../api/pods/pod-state.js'
import type { Controller, Outcome, View } from '../controller.js'

const namespace = 'kube-system'
const key = `${namespace}/coredns`
/** Gives the scheduler time to see the node that this controller has seen. */
const settleMs = 2_000
/** The replacement may return to the same node, for example if the other node is full. Each retry waits twice as long. */
const firstRetryMs = 60_000

export function corednsSpreadController(): Controller {
  let attempts = 0
  let dueMs: number | undefined
  return {
    name: 'coredns-spread-controller',
    workers: 1,
    watches: [
      { resource: resources.pods, toKeys: (pod) => (isReplica(pod as Pod) ? [key] : []) },
      { resource: resources.nodes, toKeys: () => [key] },
    ],
    async reconcile(_key, view): Promise<Outcome> {
      const replicas = view.lister<Pod>(resources.pods).list(namespace).filter(isReplica).filter(isPodActive)
      if (new Set(replicas.flatMap(({ spec }) => spec?.nodeName || [])).size > 1) attempts = 0
      const pod = replicaToMove(replicas, view.lister<Node>(resources.nodes))
      if (!pod) {
        dueMs = undefined
        return {}
      }
      const nowMs = view.clock.monotonic()
      dueMs ??= nowMs + (attempts === 0 ? settleMs : firstRetryMs * 2 ** (attempts - 1))
      if (nowMs < dueMs) return { requeueAfterMs: dueMs - nowMs }
      await move(pod, view)
      attempts++
      dueMs = undefined
      return {}
    },
  }
}

function isReplica({ metadata }: Pod): boolean {
  return (
    metadata.namespace === namespace &&
    metadata.labels?.['k8s-app'] === 'kube-dns' &&
    metadata.ownerReferences?.some(({ kind, name }) => kind === 'ReplicaSet' && name.startsWith('coredns-')) === true
  )
}

function replicaToMove(replicas: readonly Pod[], nodes: { list(): readonly Node[] }): Pod | undefined {
  // The spread-coredns phase of `join` also picks the first name, so the two never delete different replicas.
  const [first, ...others] = replicas.toSorted((a, b) => (a.metadata.name ?? '').localeCompare(b.metadata.name ?? ''))
  const spec = first?.spec
  // Without anti-affinity, the replacement has no reason to go elsewhere.
  if (!spec?.affinity?.podAntiAffinity || others.length === 0 || !replicas.every(isReady)) return undefined
  if (others.some((other) => other.spec?.nodeName !== spec.nodeName)) return undefined
  const matches = requiredNodeMatcher(spec)
  const canRun = (node: Node): boolean =>
    node.metadata.name !== spec.nodeName &&
    isReady(node) &&
    !node.spec?.unschedulable &&
    !untoleratedTaint(node.spec?.taints, spec.tolerations, ['NoSchedule', 'NoExecute']) &&
    matches(node)
  return nodes.list().some(canRun) ? first : undefined
}

async function move(pod: Pod, view: View): Promise<void> {
  const { name = '', uid } = pod.metadata
  try {
    await view.client.resource(resources.pods).delete(namespace, name, { preconditions: { uid } })
  } catch (error) {
    if (hasReason(error, 'NotFound') || hasReason(error, 'Conflict')) return
    throw error
  }
  view.events.event(pod, 'Normal', 'Spreading', `Deleted the pod because all CoreDNS replicas were on node ${pod.spec?.nodeName}`)
}
