/** Creates, deletes and releases a Job's pods, and records events for them. */
import { isReady } from '../../api/conditions.js'
import { hasReason } from '../../api/status.js'
import type { Job } from '../../api/types/batch-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import { resources } from '../../client/resources.js'
import type { Expectations } from '../common/expectations.js'
import { isNamespaceTerminatingError } from '../common/namespaces.js'
import { slowStartBatch } from '../common/slow-start.js'
import type { View } from '../controller.js'
import { isTracked, makeJobPod, trackingFinalizer } from './job-pods.js'

export interface PodWriteResult {
  readonly count: number
  readonly ready: number
  readonly error?: unknown
}

export class PodWriter {
  readonly #job: Job
  readonly #key: string
  readonly #view: View
  readonly #expectations: Expectations

  constructor(job: Job, key: string, view: View, expectations: Expectations) {
    this.#job = job
    this.#key = key
    this.#view = view
    this.#expectations = expectations
  }

  /** Creates pods. For an Indexed Job, `indexes` lists their indexes, and `replaced` holds the failed pods that they replace. */
  async create(count: number, indexes: readonly number[] | undefined, replaced: ReadonlyMap<number, Pod>): Promise<PodWriteResult> {
    this.#expectations.expect(this.#key, count)
    let tried = 0
    const { succeeded, error } = await slowStartBatch(count, async (position) => {
      tried++
      const index = indexes?.[position]
      try {
        const pod = await this.#pods().create(makeJobPod(this.#job, index, index === undefined ? undefined : replaced.get(index)))
        this.recordEvent('Normal', 'SuccessfulCreate', `Created pod: ${pod.metadata.name}`)
      } catch (failure) {
        this.#expectations.created(this.#key)
        if (!isNamespaceTerminatingError(failure)) this.recordEvent('Warning', 'FailedCreate', `Error creating: ${messageOf(failure)}`)
        throw failure
      }
    })
    for (let skipped = count - tried; skipped > 0; skipped--) this.#expectations.created(this.#key)
    // Creates are expected to fail in a terminating namespace.
    return { count: succeeded, ready: 0, ...(isNamespaceTerminatingError(error) ? {} : { error }) }
  }

  /** Deletes excess pods. They must not be counted, so the finalizer is removed first. */
  async remove(pods: readonly Pod[]): Promise<PodWriteResult> {
    this.#expectations.expect(
      this.#key,
      0,
      pods.map((pod) => pod.metadata.name ?? ''),
    )
    return this.#end(pods, async (pod) => {
      try {
        if (isTracked(pod)) await this.#untrack(pod)
        await this.#delete(pod)
      } catch (error) {
        this.#expectations.deleted(this.#key, pod.metadata.name ?? '')
        throw error
      }
    })
  }

  /** Deletes the pods of a finishing Job. They keep the finalizer until they are counted. */
  end(pods: readonly Pod[]): Promise<PodWriteResult> {
    return this.#end(pods, (pod) => this.#delete(pod))
  }

  /** Removes the tracking finalizer. Returns the UIDs for which that succeeded, and the first error. */
  async release(pods: readonly Pod[]): Promise<{ released: Set<string>; error?: unknown }> {
    const results = await Promise.allSettled(pods.map((pod) => this.#untrack(pod)))
    const released = new Set<string>()
    for (const [i, result] of results.entries()) if (result.status === 'fulfilled') released.add(pods[i]?.metadata.uid ?? '')
    return { released, error: results.find((each) => each.status === 'rejected')?.reason }
  }

  recordEvent(type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#view.events.event({ ...this.#job, apiVersion: 'batch/v1', kind: 'Job' }, type, reason, message)
  }

  async #end(pods: readonly Pod[], end: (pod: Pod) => Promise<void>): Promise<PodWriteResult> {
    const results = await Promise.allSettled(pods.map(end))
    const ended = pods.filter((_, i) => results[i]?.status === 'fulfilled')
    return {
      count: ended.length,
      ready: ended.filter(isReady).length,
      error: results.find((each) => each.status === 'rejected')?.reason,
    }
  }

  async #delete({ metadata: { namespace = '', name = '', uid } }: Pod): Promise<void> {
    try {
      await this.#pods().delete(namespace, name, { preconditions: { uid } })
    } catch (error) {
      if (hasReason(error, 'NotFound')) return
      this.recordEvent('Warning', 'FailedDelete', `Error deleting: ${messageOf(error)}`)
      throw error
    }
    this.recordEvent('Normal', 'SuccessfulDelete', `Deleted pod: ${name}`)
  }

  #untrack(pod: Pod): Promise<void> {
    return untrack(this.#view, pod)
  }

  readonly #pods = () => this.#view.client.resource<Pod>(resources.pods)
}

/** Removes the tracking finalizer from a pod, if it still exists. */
export async function untrack(view: View, { metadata: { namespace = '', name = '', uid } }: Pod): Promise<void> {
  const body = { metadata: { uid, '$deleteFromPrimitiveList/finalizers': [trackingFinalizer] } }
  try {
    await view.client.resource(resources.pods).patch(namespace, name, { type: 'strategic', body })
  } catch (error) {
    // A conflict means that another pod now has the same name.
    if (!hasReason(error, 'NotFound') && !hasReason(error, 'Conflict')) throw error
  }
}
