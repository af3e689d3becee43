/**
 * Orders the writes that compete for one object. Without a queue, each round of N concurrent writes has one winner, and the others start
 * over. A queue exists only after a write has lost such a race, so other writes pay for one map lookup.
 *
 * The queues only save work. The store's comparison of revisions still decides every write, also among several API servers.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import type { Waits } from '../request-metrics.js'
import { objectKey, type ServedResource } from './resource.js'

/** A write loses its turn if one attempt takes this long, such as for a slow webhook. */
const attemptMsMax = 500

/** The parts of a write request that a queue needs. */
export interface QueuedWrite {
  readonly served: ServedResource
  readonly namespace: string
  readonly name: string
  readonly waits?: Waits
}

interface Waiter {
  readonly request: QueuedWrite
  readonly resume: () => void
}

interface Queue {
  /** The write whose turn it is. */
  holder: QueuedWrite
  readonly waiters: Waiter[]
  /** The number of turns in a row that have timed out. */
  timeouts: number
  cancelTimer?: Cancel
}

export class WriteQueues {
  readonly #clock: Clock
  readonly #queues = new Map<string, Queue>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Returns whether a new write should queue before its first attempt. */
  isBusy(request: QueuedWrite): boolean {
    if (this.#queues.size === 0) return false
    const holder = this.#queues.get(keyOf(request))?.holder
    // The new write may come from the webhook that the holder is waiting for.
    return holder !== undefined && !holder.waits?.pending
  }

  /** Resolves when the request may make an attempt. It keeps its turn for additional attempts until it calls `leave`. */
  async awaitTurn(request: QueuedWrite): Promise<void> {
    const key = keyOf(request)
    const queue = this.#queues.get(key) ?? { holder: request, waiters: [], timeouts: 0 }
    if (queue.holder !== request) return new Promise((resume) => queue.waiters.push({ request, resume }))
    this.#queues.set(key, queue)
    queue.timeouts = 0
    this.#limitAttempt(key, queue)
  }

  /** Passes the turn on, if the request has it. */
  leave(request: QueuedWrite): void {
    if (this.#queues.size === 0) return
    const key = keyOf(request)
    const queue = this.#queues.get(key)
    if (queue?.holder !== request) return
    queue.timeouts = 0
    this.#passTurn(key, queue)
  }

  #passTurn(key: string, queue: Queue): void {
    const next = queue.waiters.shift()
    if (next) {
      queue.holder = next.request
      this.#limitAttempt(key, queue)
      next.resume()
    } else {
      queue.cancelTimer?.()
      this.#queues.delete(key)
    }
  }

  #limitAttempt(key: string, queue: Queue): void {
    queue.cancelTimer?.()
    queue.cancelTimer = this.#clock.timer(attemptMsMax, () => {
      // Each timeout in a row starts twice as many writes, so none waits long behind slow ones. Starting all of them at the first timeout
      // would overload a server that was only busy.
      for (const { resume } of queue.waiters.splice(0, 2 ** queue.timeouts++ - 1)) resume()
      this.#passTurn(key, queue)
    })
  }
}

function keyOf({ served, namespace, name }: QueuedWrite): string {
  return served.stored.prefix + objectKey(served.info, namespace, name)
}
