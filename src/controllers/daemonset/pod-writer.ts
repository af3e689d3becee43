/** Creates and deletes a DaemonSet's pods, and records events for them. */
import { hasReason } from '../../api/status.js'
import type { DaemonSet } from '../../api/types/apps-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import type { Expectations } from '../common/expectations.js'
import { isNamespaceTerminatingError } from '../common/namespaces.js'
import { slowStartBatch } from '../common/slow-start.js'
import type { View } from '../controller.js'
import { makeDaemonPod } from './daemon-pods.js'
import type { Steps } from './plan.js'

/** The maximum number of pods that one reconcile creates or deletes (upstream's BurstReplicas). */
const burst = 250

export interface WriteContext {
  readonly view: View
  readonly set: DaemonSet
  readonly key: string
  readonly hash: string
  readonly expectations: Expectations
}

/** Creates and deletes pods. Throws the first error after all requests have finished. */
export async function syncNodes(writing: WriteContext, steps: Steps): Promise<void> {
  const create = steps.create.slice(0, burst)
  const gone = steps.delete.slice(0, burst)
  if (create.length === 0 && gone.length === 0) return
  writing.expectations.expect(
    writing.key,
    create.length,
    gone.map((pod) => pod.metadata.name ?? ''),
  )
  const [made, ...ended] = await Promise.allSettled([createPods(writing, create), ...gone.map((pod) => deletePod(writing, pod))])
  const failed = [made, ...ended].find((each) => each.status === 'rejected')
  if (failed) throw failed.reason
}

async function createPods({ view, set, key, hash, expectations }: WriteContext, nodes: readonly string[]): Promise<void> {
  const recordEvent = eventRecorderFor(view, set)
  const pods = view.client.resource<Pod>(resources.pods)
  let tried = 0
  const { error } = await slowStartBatch(nodes.length, async (index) => {
    tried++
    try {
      const pod = await pods.create(makeDaemonPod(set, nodes[index] ?? '', hash))
      recordEvent('Normal', 'SuccessfulCreate', `Created pod: ${pod.metadata.name}`)
    } catch (failure) {
      expectations.created(key)
      if (!isNamespaceTerminatingError(failure)) recordEvent('Warning', 'FailedCreate', `Error creating: ${messageOf(failure)}`)
      throw failure
    }
  })
  for (let skipped = nodes.length - tried; skipped > 0; skipped--) expectations.created(key)
  // Creates are expected to fail in a terminating namespace.
  if (error !== undefined && !isNamespaceTerminatingError(error)) throw error
}

async function deletePod({ view, set, key, expectations }: WriteContext, pod: Pod): Promise<void> {
  const { namespace = '', name = '', uid } = pod.metadata
  const recordEvent = eventRecorderFor(view, set)
  try {
    await view.client.resource(resources.pods).delete(namespace, name, { preconditions: { uid } })
    recordEvent('Normal', 'SuccessfulDelete', `Deleted pod: ${name}`)
  } catch (error) {
    expectations.deleted(key, name)
    if (hasReason(error, 'NotFound')) return
    recordEvent('Warning', 'FailedDelete', `Error deleting: ${messageOf(error)}`)
    throw error
  }
}

export function eventRecorderFor(view: View, set: DaemonSet): (type: 'Normal' | 'Warning', reason: string, message: string) => void {
  return (type, reason, message) => view.events.event({ ...set, apiVersion: 'apps/v1', kind: 'DaemonSet' }, type, reason, message)
}
