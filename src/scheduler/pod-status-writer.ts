/**
 * Writes scheduling failures to pod statuses. While a write for a pod is in flight, later updates are coalesced and the newest wins.
 * Updates that change nothing are skipped.
 */
import { findCondition } from '../api/conditions.js'
import type { Pod, PodCondition } from '../api/types/core-v1.js'
import { keyOf } from '../api/object.js'
import { hasReason } from '../api/status.js'
import { type Clock, timestamp } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import type { Logger } from '../base/logger.js'
import { warning } from '../base/warning.js'
import type { Client } from '../client/client.js'
import { resources } from '../client/resources.js'

interface Options {
  readonly client: Client
  readonly clock: Clock
  readonly logger: Logger
  readonly signal: AbortSignal
}

interface StatusUpdate {
  readonly pod: Pod
  readonly reason: string
  readonly message: string
  readonly nominatedNode: string | undefined
}

/** The maximum number of concurrent status writes. */
const writesMax = 16

export class PodStatusWriter {
  readonly #options: Options
  readonly #waiting = new Map<string, StatusUpdate>()
  readonly #writing = new Set<string>()

  constructor(options: Options) {
    this.#options = options
  }

  /** Queues a PodScheduled=False update. A `nominatedNode` of '' clears the nomination, and undefined leaves it unchanged. */
  write(pod: Pod, reason: string, message: string, nominatedNode: string | undefined): void {
    if (isUpToDate({ pod, reason, message, nominatedNode })) return
    const key = pod.metadata.uid ?? ''
    // Keep a queued nomination if the newer update does not specify one.
    const before = this.#waiting.get(key)
    this.#waiting.set(key, { pod, reason, message, nominatedNode: nominatedNode ?? before?.nominatedNode })
    this.#next()
  }

  /** Clears the pod's nominatedNodeName and keeps its condition. */
  clearNomination(pod: Pod): void {
    const condition = findCondition(pod, 'PodScheduled')
    this.write(pod, condition?.reason ?? 'Unschedulable', condition?.message ?? '', '')
  }

  /** Sets nominatedNodeName on a pod that is about to be bound. Resolves even if the write fails. */
  async nominate(pod: Pod, nominatedNode: string): Promise<void> {
    if (pod.status?.nominatedNodeName !== nominatedNode) await this.#send(pod, { nominatedNodeName: nominatedNode })
  }

  #next(): void {
    for (const [key, update] of this.#waiting) {
      if (this.#writing.size >= writesMax) return
      if (this.#writing.has(key)) continue
      this.#waiting.delete(key)
      this.#writing.add(key)
      void this.#patch(update).finally(() => {
        this.#writing.delete(key)
        this.#next()
      })
    }
  }

  async #patch({ pod, reason, message, nominatedNode }: StatusUpdate): Promise<void> {
    const { clock } = this.#options
    const old = findCondition(pod, 'PodScheduled')
    const condition: PodCondition = {
      type: 'PodScheduled',
      status: 'False',
      reason,
      message,
      ...(pod.metadata.generation === undefined ? {} : { observedGeneration: pod.metadata.generation }),
      lastTransitionTime: old?.status === 'False' && old.lastTransitionTime ? old.lastTransitionTime : timestamp(clock.now()),
    }
    await this.#send(pod, {
      conditions: [condition],
      ...(nominatedNode === undefined ? {} : { nominatedNodeName: nominatedNode || null }),
    })
  }

  async #send(pod: Pod, status: Readonly<Record<string, unknown>>): Promise<void> {
    const { client, logger, signal } = this.#options
    if (signal.aborted) return
    const { namespace = '', name = '', uid } = pod.metadata
    try {
      const body = { metadata: { uid }, status }
      await client.resource<Pod>(resources.pods).patch(namespace, name, { type: 'strategic', body }, { subresource: 'status' })
    } catch (error) {
      // The pod was deleted, or replaced by one with the same name.
      if (hasReason(error, 'NotFound') || hasReason(error, 'Conflict') || signal.aborted) return
      logger.warn(warning('Failed to update the status of a pod', { sameAs: 'Kubernetes' }), { pod: keyOf(pod), error: messageOf(error) })
    }
  }
}

function isUpToDate({ pod, reason, message, nominatedNode }: StatusUpdate): boolean {
  const condition = findCondition(pod, 'PodScheduled')
  if (nominatedNode !== undefined && (pod.status?.nominatedNodeName ?? '') !== nominatedNode) return false
  return condition?.status === 'False' && condition.reason === reason && condition.message === message
}
