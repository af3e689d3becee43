/**
 * Evicts pods that do not tolerate their node's NoExecute taints, or whose tolerationSeconds have passed. A pod is reconciled when its node
 * assignment, its tolerations or its node's taints change.
 */
import { keyOf, splitKey } from '../../api/object.js'
import { hasReason } from '../../api/status.js'
import type { Node, Pod, Taint } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { disruptionTarget, patchPodStatus } from '../common/pod-conditions.js'
import { sameJson } from '../../api/same-json.js'
import { indexPodsByNode, podsOnNode } from '../common/pods-by-node.js'
import type { Controller, Outcome, View } from '../controller.js'
import { evictionDelayMs, noExecuteTaints } from './delay.js'

interface Scheduled {
  readonly uid: string | undefined
  readonly nodeUid?: string | undefined
  /** The eviction time, on the monotonic clock. */
  readonly dueMs: number
  /** Whether the deletion was already requested, so that it cannot be canceled. */
  readonly done?: boolean
}

export function taintEvictionController(): Controller {
  const scheduled = new Map<string, Scheduled>()
  return {
    name: 'taint-eviction-controller',
    workers: 16,
    watches: [
      {
        resource: resources.nodes,
        // The pod garbage collector handles the pods of deleted nodes.
        toKeys(object, view, change) {
          const matters = change === 'update' || (change === 'add' && noExecuteTaints(object as Node).length > 0)
          return matters ? podsOnNode(view, keyOf(object)).map(keyOf) : []
        },
        changed: (object, old) => !sameJson(noExecuteTaints(object as Node), noExecuteTaints(old as Node)),
      },
      {
        resource: resources.pods,
        toKeys(object, view, change) {
          const key = keyOf(object)
          return scheduled.has(key) || (change !== 'delete' && isOnTaintedNode(object as Pod, view)) ? [key] : []
        },
        changed: (object, old) => !sameJson(relevantFields(object as Pod), relevantFields(old as Pod)),
      },
    ],
    start: indexPodsByNode,
    async reconcile(key, view) {
      const pod = view.lister<Pod>(resources.pods).get(key)
      const node = view.lister<Node>(resources.nodes).get(pod?.spec?.nodeName ?? '')
      if (pod && !node) return undefined
      const taints = node ? noExecuteTaints(node) : []
      return new Decision({ key, pod, nodeUid: node?.metadata.uid, taints, view, scheduled }).carryOut()
    },
  }
}

const relevantFields = ({ spec }: Pod) => [spec?.nodeName, spec?.tolerations]

function isOnTaintedNode(pod: Pod, view: View): boolean {
  const node = pod.spec?.nodeName ? view.lister<Node>(resources.nodes).get(pod.spec.nodeName) : undefined
  return node !== undefined && noExecuteTaints(node).length > 0
}

interface EvictionContext {
  readonly key: string
  readonly pod: Pod | undefined
  readonly nodeUid: string | undefined
  readonly taints: readonly Taint[]
  readonly view: View
  readonly scheduled: Map<string, Scheduled>
}

class Decision {
  readonly #context: EvictionContext

  constructor(context: EvictionContext) {
    this.#context = context
  }

  async carryOut(): Promise<Outcome | void> {
    const { key, pod, nodeUid, taints, view, scheduled } = this.#context
    const delayMs = pod && evictionDelayMs(taints, pod.spec?.tolerations ?? [])
    const old = scheduled.get(key)
    const isReplaced = old && (old.uid !== pod?.metadata.uid || (!old.done && old.nodeUid !== nodeUid))
    if (delayMs === undefined || isReplaced) this.#cancel()
    if (!pod || delayMs === undefined) return undefined
    const plan = scheduled.get(key)
    if (plan?.done) return undefined
    const nowMs = view.clock.monotonic()
    if (delayMs === 0) {
      // An immediate eviction replaces the scheduled one.
      if (plan && plan.dueMs > nowMs) this.#cancel()
      return this.#evict(pod)
    }
    // A scheduled eviction keeps its time, even if tolerationSeconds has changed.
    const dueMs = plan?.dueMs ?? nowMs + delayMs
    if (!plan) scheduled.set(key, { uid: pod.metadata.uid, nodeUid, dueMs })
    return dueMs <= nowMs ? this.#evict(pod) : { requeueAfterMs: dueMs - nowMs }
  }

  #cancel(): void {
    const { key, pod, view, scheduled } = this.#context
    const old = scheduled.get(key)
    scheduled.delete(key)
    if (!old || old.done) return
    const { namespace, name } = splitKey(key)
    this.#recordEvent(pod && pod.metadata.uid === old.uid ? pod : { metadata: { namespace, name } }, `Cancelling deletion of Pod ${key}`)
    view.logger.info('Canceled the eviction of a pod', { pod: key })
  }

  async #evict(pod: Pod): Promise<void> {
    const { key, view, scheduled } = this.#context
    const { namespace = '', name = '', uid } = pod.metadata
    this.#recordEvent(pod, `Marking for deletion Pod ${key}`)
    try {
      const condition = disruptionTarget(pod, 'DeletionByTaintManager', 'Taint manager: deleting due to NoExecute taint')
      await patchPodStatus(view.client, pod, { condition }, view.clock.now())
      await view.client.resource(resources.pods).delete(namespace, name, { preconditions: { uid } })
    } catch (error) {
      if (!hasReason(error, 'NotFound')) throw error
    }
    scheduled.set(key, { uid, dueMs: view.clock.monotonic(), done: true })
  }

  #recordEvent(pod: Pod, message: string): void {
    this.#context.view.events.event({ ...pod, apiVersion: 'v1', kind: 'Pod' }, 'Normal', 'TaintManagerEviction', message)
  }
}
