/**
 * Orders the writes that compete for one object. Without a queue, each round of N concurrent writes has one winner, and the others start
 * over. A queue exists only after a write has lost such a race, so other writes pay for one map lookup.
 *
 * A write passes its result to the next one, so a busy object takes one call of the store for each change, and none for a no-op.
 *
 * The queues only save work. The store's comparison of revisions still decides every write, also among several API servers.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import type { Waits } from '../request-metrics.js'
import type { Snapshot } from './snapshot.js'
import { objectKey, type ServedResource } from './resource.js'

/** A write loses its turn if one attempt takes this long, such as for a slow webhook. */
const attemptMsMax = 500
/** After this many new snapshots in a row, the next write reads from the store. The delay lets other API servers win a race. */
const streakMax = 4

/** The parts of a write request that a queue needs. */
export interface QueuedWrite {
  readonly served: ServedResource
  readonly namespace: string
  readonly name: string
  readonly waits?: Waits
}

interface Waiter {
  readonly request: QueuedWrite
  /** Numbers the waiters of a queue in the order of their arrival. */
  readonly ticket: number
  readonly resume: (snapshot?: Snapshot) => void
}

interface Queue {
  /** The write whose turn it is. */
  holder: QueuedWrite
  readonly waiters: Waiter[]
  /** The number of turns in a row that have timed out. */
  timeouts: number
  cancelTimer?: Cancel
  lastTicket: number
  /** The last ticket when the holder's turn began. */
  ticketAtTurn: number
  /** The snapshot that the holder received, and the last waiter that had arrived before the store confirmed it. */
  passed?: { readonly snapshot: Snapshot; readonly ticket: number } | undefined
  /** The number of new snapshots that were passed on since a write last read from the store. */
  streak: number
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

  /**
   * Returns undefined if the request may make an attempt now. Otherwise the promise resolves when it may, with the previous write's result
   * if that can replace a read. The request keeps its turn for additional attempts until it calls `leave`.
   */
  takeTurn(request: QueuedWrite): Promise<Snapshot | undefined> | undefined {
    const key = keyOf(request)
    const queue = this.#queues.get(key) ?? { holder: request, waiters: [], timeouts: 0, lastTicket: 0, ticketAtTurn: 0, streak: 0 }
    if (queue.holder !== request) return new Promise((resume) => queue.waiters.push({ request, ticket: ++queue.lastTicket, resume }))
    this.#queues.set(key, queue)
    queue.timeouts = 0
    this.#limitAttempt(key, queue)
    return undefined
  }

  /** Passes the turn on, if the request has it. `snapshot` is the stored object as the request last read or wrote it. */
  leave(request: QueuedWrite, snapshot?: Snapshot): void {
    if (this.#queues.size === 0) return
    const key = keyOf(request)
    const queue = this.#queues.get(key)
    if (queue?.holder !== request) return
    queue.timeouts = 0
    this.#passTurn(key, queue, snapshot)
  }

  #passTurn(key: string, queue: Queue, snapshot?: Snapshot): void {
    const next = queue.waiters.shift()
    if (next) {
      queue.passed = passedTo(next, queue, snapshot)
      if (!queue.passed) queue.streak = 0
      queue.holder = next.request
      queue.ticketAtTurn = queue.lastTicket
      this.#limitAttempt(key, queue)
      next.resume(queue.passed?.snapshot)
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

/** Returns undefined if the next write must read from the store. */
function passedTo(next: Waiter, queue: Queue, snapshot: Snapshot | undefined): Queue['passed'] {
  // Each revision of a CRD, and each version with a conversion webhook, decodes the stored object in its own way.
  if (!snapshot || next.request.served.stored !== queue.holder.served.stored) return undefined
  const isNew = snapshot !== queue.passed?.snapshot
  if (isNew && ++queue.streak > streakMax) return undefined
  const passed = isNew ? { snapshot, ticket: queue.ticketAtTurn } : queue.passed
  // A request that arrived later may follow a write through another API server, which this snapshot lacks.
  return passed && next.ticket <= passed.ticket ? passed : undefined
}

function keyOf({ served, namespace, name }: QueuedWrite): string {
  return served.stored.prefix + objectKey(served.info, namespace, name)
}
