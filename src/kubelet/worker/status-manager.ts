/** Keeps a pod's API object in step with its record: writes the status when it differs, and deletes the object once the pod has ended. */
import { hasReason } from '../../api/status.js'
import type { Pod } from '../../api/types/core-v1.js'
import { isActive } from '../pods/containers.js'
import { deletePod, patchOf } from './api-pod.js'
import type { PodWorkersOptions } from './options.js'
import { isNewer, type PodRecord, dropComputedStatus, scheduleSync } from './pod-record.js'

export interface StatusManagerOptions
  extends Pick<PodWorkersOptions, 'pods' | 'writes' | 'runtime' | 'claims' | 'finalStatus' | 'statusDelayMs'> {
  /** Receives the pod that a write returned. */
  onWritten(record: PodRecord, pod: Pod): void
  wake(uid: string): void
}

export class StatusManager {
  readonly #options: StatusManagerOptions

  constructor(options: StatusManagerOptions) {
    this.#options = options
  }

  /** Queues a write if one is needed. `over` is true if the pod is ending and none of its containers runs. */
  report(record: PodRecord, over: boolean, nowMs: number): void {
    const { statusDelayMs = 200 } = this.#options
    if (!record.apiPod) return
    if (over && !record.isStatic && record.pod.metadata.deletionTimestamp && !record.deleteSent) return this.#write(record)
    if (!patchOf(record)) return dropComputedStatus(record)
    record.unwrittenSinceMs ??= nowMs
    const dueMs = record.status?.phase === 'Pending' ? record.unwrittenSinceMs + statusDelayMs : nowMs
    if (dueMs > nowMs) scheduleSync(record, dueMs)
    else this.#write(record)
  }

  #write(record: PodRecord): void {
    this.#options.writes.put(record.uid, 'Failed to update status for pod', () => this.#writeNow(record))
  }

  async #writeNow(record: PodRecord): Promise<void> {
    const { pods, runtime, claims, finalStatus = 'always' } = this.#options
    const { apiPod: before } = record
    if (record.gone || !before) return
    const { namespace = '', name = '', deletionTimestamp, finalizers } = before.metadata
    const over = !record.busy?.size && !runtime.pod(record.uid)?.containers.some(isActive) && !claims?.holds(record.uid)
    const deletes = !record.isStatic && over && !record.unmounting && deletionTimestamp !== undefined
    const patch = patchOf(record)
    if (patch && !(deletes && finalStatus === 'when-kept' && !finalizers?.length)) {
      try {
        const written = await pods.patch(namespace, name, { type: 'strategic', body: patch }, { subresource: 'status' })
        // The watch can overtake the response. Otherwise the response is current, even with the lower version of a restored store.
        if (record.apiPod === before || !record.apiPod || !isNewer(record.apiPod, written)) this.#options.onWritten(record, written)
      } catch (error) {
        // The pod was deleted or replaced, which the watch will report.
        if (!hasReason(error, 'NotFound') && !hasReason(error, 'Conflict')) throw error
        return
      }
      record.unwrittenSinceMs = undefined
    }
    if (!deletes || record.gone) this.#options.wake(record.uid)
    else if (!record.deleteSent) {
      record.deleteSent = true
      await deletePod(pods, before).catch((error: unknown) => {
        record.deleteSent = false
        throw error
      })
    }
  }
}
