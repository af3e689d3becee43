/**
 * Implements fair queuing for one priority level (KEP-1040).
 *
 * With shuffle sharding, each flow gets a hand of queues and uses the shortest, so a flooding flow affects few others. Each queue has a
 * virtual time that advances with the work done for it, and the request with the earliest virtual finish time runs next. An empty queue
 * restarts at the current virtual time (start-time fair queuing), so an idle flow cannot accumulate credit.
 */
import { fingerprint } from '../../base/fingerprint.js'

export interface QueueOptions {
  readonly queues: number
  readonly handSize: number
  readonly queueLengthLimit: number
}

export interface Waiting {
  readonly seats: number
}

export interface Queue<W> {
  /** In seat-seconds. */
  virtualTime: number
  /** Breaks ties between queues. The lowest value goes first. */
  turn: number
  readonly waiting: W[]
}

/** The estimated duration of a request, used until its actual duration is known. */
export const expectedSeconds = 0.003

export class Queues<W extends Waiting> {
  #options: QueueOptions
  readonly #queues: Queue<W>[] = []
  /** The virtual time of the queue that was served last. */
  #virtualTime = 0
  #length = 0
  #turn = 0

  constructor(options: QueueOptions) {
    this.#options = options
    this.configure(options)
  }

  get length(): number {
    return this.#length
  }

  get virtualTime(): number {
    return this.#virtualTime
  }

  get all(): readonly Queue<W>[] {
    return this.#queues
  }

  /** Applies new options. Surplus queues keep their waiting requests but get no new ones. */
  configure(options: QueueOptions): void {
    this.#options = options
    while (this.#queues.length < options.queues) this.#queues.push({ virtualTime: 0, turn: 0, waiting: [] })
  }

  /** Adds a request and returns its queue, or undefined if that queue is full. */
  enqueue(flow: string, request: W): Queue<W> | undefined {
    const queue = this.#emptiest(flow)
    if (queue.waiting.length >= this.#options.queueLengthLimit) return undefined
    if (queue.waiting.length === 0) {
      queue.virtualTime = Math.max(queue.virtualTime, this.#virtualTime)
      queue.turn = ++this.#turn
    }
    queue.waiting.push(request)
    this.#length++
    return queue
  }

  /** Returns the queue to serve next, without dequeuing. */
  next(): Queue<W> | undefined {
    let best: Queue<W> | undefined
    let earliest = Number.POSITIVE_INFINITY
    for (const queue of this.#queues) {
      const first = queue.waiting[0]
      if (!first) continue
      const finish = queue.virtualTime + expectedSeconds * first.seats
      if (finish > earliest || (finish === earliest && best && queue.turn > best.turn)) continue
      earliest = finish
      best = queue
    }
    return best
  }

  take(queue: Queue<W>): W {
    const first = queue.waiting.shift() as W
    this.#length--
    this.#virtualTime = Math.max(this.#virtualTime, queue.virtualTime)
    queue.virtualTime += expectedSeconds * first.seats
    queue.turn = ++this.#turn
    return first
  }

  /** Removes a canceled or timed-out request. */
  drop(queue: Queue<W>, request: W): void {
    const at = queue.waiting.indexOf(request)
    if (at < 0) return
    queue.waiting.splice(at, 1)
    this.#length--
  }

  /** Charges additional work to a flow's shortest queue. */
  charge(flow: string, seatSeconds: number): void {
    const queue = this.#emptiest(flow)
    queue.virtualTime = Math.max(queue.virtualTime, this.#virtualTime) + seatSeconds
  }

  #emptiest(flow: string): Queue<W> {
    const { queues, handSize } = this.#options
    const hand = deal(flow, queues, handSize)
    let best = this.#queues[hand[0] as number] as Queue<W>
    for (const index of hand) {
      const queue = this.#queues[index] as Queue<W>
      if (queue.waiting.length < best.waiting.length) best = queue
    }
    return best
  }
}

/** Derives `size` distinct numbers below `deck` from a hash of `text`. */
export function deal(text: string, deck: number, size: number): number[] {
  let entropy = BigInt(`0x${fingerprint(text)}`)
  const hand: number[] = []
  for (let left = deck; hand.length < Math.min(size, deck); left--) {
    let card = Number(entropy % BigInt(left))
    entropy /= BigInt(left)
    // Skip the cards that were already dealt.
    for (const taken of hand.toSorted((a, b) => a - b)) if (card >= taken) card++
    hand.push(card)
  }
  return hand
}
