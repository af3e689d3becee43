/**
 * Orders the writes that compete for one object. Without a queue, each round of N concurrent writes has one winner, and the others start
 * over. A queue exists only after a write has lost such a race, so other writes pay for one map lookup.
 *
 * The queues only save work. The store's comparison of revisions still decides every write, also among several API servers.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import { objectKey } from './resource.js'
import type { WriteRequest } from './write-context.js'

/** If one attempt takes this long, such as for a slow webhook, the waiting writes continue without their turn. */
const attemptMsMax = 500

interface Waiter {
  readonly request: WriteRequest
  readonly resume: () => void
}

interface Queue {
  /** The write whose turn it is. */
  holder: WriteRequest
  readonly waiters: Waiter[]
  cancelTimer?: Cancel
}

export class WriteQueues {
  readonly #clock: Clock
  readonly #queues = new Map<string, Queue>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns whether a new write should queue before its first attempt. */
  isBusy(request: WriteRequest): boolean {
    if (this.#queues.size === 0) return false
    const holder = this.#queues.get(keyOf(request))?.holder
    // The new write may come from the webhook that the holder is waiting for.
    return holder !== undefined && !holder.waits?.pending
  }

  /** Resolves when the request may make an attempt. It keeps its turn for additional attempts until it calls `leave`. */
  async awaitTurn(request: WriteRequest): Promise<void> {
    const key = keyOf(request)
    const queue = this.#queues.get(key) ?? { holder: request, waiters: [] }
    if (queue.holder !== request) return new Promise((resume) => queue.waiters.push({ request, resume }))
    this.#queues.set(key, queue)
    this.#limitAttempt(key, queue)
  }

  /** Passes the turn on, if the request has it. */
  leave(request: WriteRequest): void {
    if (this.#queues.size === 0) return
    const key = keyOf(request)
    const queue = this.#queues.get(key)
    if (queue?.holder !== request) return
    const next = queue.waiters.shift()
    if (!next) return this.#dissolve(key, queue)
    queue.holder = next.request
    this.#limitAttempt(key, queue)
    next.resume()
  }

  #limitAttempt(key: string, queue: Queue): void {
    queue.cancelTimer?.()
    queue.cancelTimer = this.#clock.timer(attemptMsMax, () => this.#dissolve(key, queue))
  }

  #dissolve(key: string, queue: Queue): void {
    queue.cancelTimer?.()
    this.#queues.delete(key)
    for (const { resume } of queue.waiters) resume()
  }
}

function keyOf({ served, namespace, name }: WriteRequest): string {
  return served.stored.prefix + objectKey(served.info, namespace, name)
}
