/**
 * Every 20 seconds, deletes pods whose node no longer exists, terminating pods that are unscheduled or on an out-of-service node, and
 * terminated pods above the threshold.
 */
import { hasReason } from '../../api/status.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import type { Lister } from '../../client/informer.js'
import { resources } from '../../client/resources.js'
import { concurrently } from '../common/concurrently.js'
import { disruptionTarget, patchPodStatus } from '../common/pod-conditions.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import type { Controller, Outcome, View } from '../controller.js'
import { terminatingOnOutOfServiceNodes, unscheduledTerminatingPods, excessTerminatedPods } from './garbage.js'
import { retried, warning } from '../../base/warning.js'

const periodMs = 20_000
/** How long a node must be missing from the cache before the controller checks with the API server. */
const quarantineMs = 40_000
const deletersMax = 20

export function podGarbageCollectorController(terminatedPodThreshold = 12_500): Controller {
  /** The monotonic time at which each node was first found to be missing. */
  const missing = new Map<string, number>()
  return {
    name: 'pod-garbage-collector-controller',
    isRoutine: true,
    workers: 1,
    watches: [
      { resource: resources.pods, toKeys: () => [], changed: () => false },
      {
        resource: resources.nodes,
        toKeys({ metadata }) {
          // A node can come back and be deleted again between two passes.
          missing.delete(metadata.name ?? '')
          return []
        },
        changed: () => false,
      },
    ],
    start: (view) => view.enqueue('look'),
    async reconcile(_key, view): Promise<Outcome> {
      const nodes = view.lister<Node>(resources.nodes)
      // Reading all pods of a large cluster is slow, so only this pass does it.
      const pods = view
        .lister<Pod>(resources.pods)
        .list()
        .filter((pod) => mayBeGarbage(pod, nodes))
      await removeAll(excessTerminatedPods(pods, terminatedPodThreshold), view)
      await removeAll(
        terminatingOnOutOfServiceNodes(pods, (name) => nodes.get(name)),
        view,
      )
      const gone = await goneNodes(pods, missing, view)
      await removeAll(
        pods.filter(({ spec }) => gone.has(spec?.nodeName ?? '')),
        view,
        true,
      )
      await removeAll(unscheduledTerminatingPods(pods), view)
      return { requeueAfterMs: periodMs }
    },
  }
}

function mayBeGarbage(pod: Pod, nodes: Lister<Node>): boolean {
  const node = pod.spec?.nodeName
  return isPodFinished(pod) || Boolean(pod.metadata.deletionTimestamp) || Boolean(node && !nodes.get(node))
}

/** Returns the pods' nodes that were missing for the whole quarantine and that the API server confirms as deleted. */
async function goneNodes(pods: readonly Pod[], missing: Map<string, number>, view: View): Promise<ReadonlySet<string>> {
  const nodes = view.lister<Node>(resources.nodes)
  const nowMs = view.clock.monotonic()
  const named = new Set<string>()
  for (const { spec } of pods) if (spec?.nodeName && !nodes.get(spec.nodeName)) named.add(spec.nodeName)
  for (const name of missing.keys()) if (!named.has(name)) missing.delete(name)
  const gone = new Set<string>()
  for (const name of named) {
    const since = missing.get(name)
    if (since === undefined) missing.set(name, nowMs)
    else if (nowMs - since >= quarantineMs) {
      missing.delete(name)
      if (await isGone(name, view)) gone.add(name)
    }
  }
  return gone
}

async function isGone(name: string, view: View): Promise<boolean> {
  try {
    await view.client.resource<Node>(resources.nodes).get('', name)
    return false
  } catch (error) {
    if (hasReason(error, 'NotFound')) return true
    view.logger.warn(warning('Failed to check whether a node exists', retried), { node: name, error: messageOf(error) })
    return false
  }
}

async function removeAll(pods: readonly Pod[], view: View, isOrphan = false): Promise<void> {
  await concurrently(pods, deletersMax, async (pod) => {
    try {
      await remove(pod, view, isOrphan)
    } catch (error) {
      if (hasReason(error, 'NotFound') || hasReason(error, 'Conflict')) return
      view.logger.warn(warning('Failed to delete a pod', retried), {
        pod: pod.metadata.name,
        namespace: pod.metadata.namespace,
        error: messageOf(error),
      })
    }
  })
}

/** Marks the pod as Failed, because no kubelet will, and force-deletes it. */
async function remove(pod: Pod, view: View, isOrphan: boolean): Promise<void> {
  const { namespace = '', name = '', uid } = pod.metadata
  if (!isPodFinished(pod)) {
    const condition = isOrphan ? { condition: disruptionTarget(pod, 'DeletionByPodGC', 'PodGC: node no longer exists') } : {}
    await patchPodStatus(view.client, pod, { phase: 'Failed', ...condition }, view.clock.now())
  }
  await view.client.resource(resources.pods).delete(namespace, name, { gracePeriodSeconds: 0, preconditions: { uid } })
}
