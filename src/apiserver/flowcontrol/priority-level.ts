/**
 * A priority level executes requests while it has free seats and queues the rest. It rejects a request that waits too long or whose queue
 * is full. Fair queuing costs nothing while no request is waiting.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import { type QueueOptions, expectedSeconds, type Queue, Queues } from './queues.js'
import { SeatDemand } from './seat-demand.js'
import type { Work } from './work.js'

export interface LevelOptions {
  readonly isExempt: boolean
  /** Is undefined for the limitResponse Reject, which rejects a request immediately if no seat is free. */
  readonly queuing: QueueOptions | undefined
}

export type RejectReason = 'queue-full' | 'concurrency-limit' | 'time-out' | 'cancelled'

/** The view of a request that a priority level needs. */
export interface Occupant {
  readonly work: Work
  /** The arrival time on the monotonic clock. */
  readonly arrivedMs: number
  /** Returns the flow's identifier. It is called only when requests are queuing. */
  flow(): string
  /** Called when the request gets its seats. */
  begin(nowMs: number): void
  reject(why: RejectReason): void
}

interface Waiter {
  readonly occupant: Occupant
  readonly seats: number
  cancel: Cancel
}

export class PriorityLevel {
  readonly name: string
  readonly demand: SeatDemand
  readonly counts = { dispatched: 0, refused: 0, timedOut: 0, cancelled: 0 }
  /** The current number of seats, after borrowing and lending. */
  limit = 0
  executing = 0
  seatsInUse = 0
  #options: LevelOptions
  #queues: Queues<Waiter> | undefined
  readonly #clock: Clock
  readonly #waitMsMax: number

  constructor(name: string, options: LevelOptions, { clock, waitMsMax }: { clock: Clock; waitMsMax: number }) {
    this.name = name
    this.#options = options
    this.#clock = clock
    this.#waitMsMax = waitMsMax
    this.demand = new SeatDemand(clock.monotonic())
    this.configure(options)
  }

  get options(): LevelOptions {
    return this.#options
  }

  get waiting(): number {
    return this.#queues?.length ?? 0
  }

  get queues(): readonly Queue<Waiter>[] {
    return this.#queues?.all ?? []
  }

  get virtualTime(): number {
    return this.#queues?.virtualTime ?? 0
  }

  configure(options: LevelOptions): void {
    this.#options = options
    if (!options.queuing) return
    if (this.#queues) this.#queues.configure(options.queuing)
    else this.#queues = new Queues(options.queuing)
  }

  /** Sets the limit and dispatches any waiting requests that now fit. */
  resize(limit: number): void {
    this.limit = limit
    this.#dispatch()
  }

  /** Starts, queues or rejects a request. For a queued request, it returns a function that cancels the wait. */
  enter(occupant: Occupant): Cancel | undefined {
    const { seats, finalSeats } = occupant.work
    const width = Math.max(seats, finalSeats)
    const nowMs = occupant.arrivedMs
    const { isExempt, queuing } = this.#options
    if (isExempt || (this.waiting === 0 && this.#fits(width))) {
      this.demand.add(width, nowMs)
      this.#begin(occupant, width, nowMs)
      return undefined
    }
    if (!queuing || !this.#queues) {
      this.#reject(occupant, 'concurrency-limit')
      return undefined
    }
    const waiter: Waiter = { occupant, seats: width, cancel: () => undefined }
    const queue = this.#queues.enqueue(occupant.flow(), waiter)
    if (!queue) {
      this.#reject(occupant, 'queue-full')
      return undefined
    }
    this.demand.add(width, nowMs)
    const giveUp = (why: RejectReason) => {
      if (!queue.waiting.includes(waiter)) return
      this.#queues?.drop(queue, waiter)
      waiter.cancel()
      this.demand.add(-width, this.#clock.monotonic())
      this.#reject(occupant, why)
      // A wide request may have been blocking narrower ones behind it.
      this.#dispatch()
    }
    waiter.cancel = this.#clock.timer(this.#waitMsMax, () => giveUp('time-out'))
    return () => giveUp('cancelled')
  }

  /** Releases a request's seats after its response. Its final seats stay occupied for `finalMs` longer. */
  leave(occupant: Occupant, seconds: number, nowMs: number): void {
    const { seats, finalSeats, finalMs } = occupant.work
    const width = Math.max(seats, finalSeats)
    this.executing--
    if (this.waiting > 0) this.#queues?.charge(occupant.flow(), width * Math.max(0, seconds - expectedSeconds))
    // Skip the timer if the level is at most half full, because holding the seats would have no effect.
    if (finalSeats === 0 || this.#options.isExempt || this.seatsInUse * 2 <= this.limit) this.#free(width, nowMs)
    else {
      this.#free(width - finalSeats, nowMs)
      this.#clock.timer(finalMs, () => this.#free(finalSeats, this.#clock.monotonic()))
    }
  }

  #free(seats: number, nowMs: number): void {
    this.seatsInUse -= seats
    this.demand.add(-seats, nowMs)
    if (this.waiting > 0) this.#dispatch()
  }

  /** Returns true if enough seats are free. A request that is wider than the limit runs when the level is idle. */
  #fits(seats: number): boolean {
    return this.seatsInUse + seats <= this.limit || (this.seatsInUse === 0 && seats > this.limit)
  }

  #dispatch(): void {
    for (let queue = this.#queues?.next(); queue; queue = this.#queues?.next()) {
      const [first] = queue.waiting
      if (!first || !this.#fits(first.seats)) return
      this.#queues?.take(queue)
      first.cancel()
      this.#begin(first.occupant, first.seats, this.#clock.monotonic())
    }
  }

  #begin(occupant: Occupant, seats: number, nowMs: number): void {
    this.seatsInUse += seats
    this.executing++
    this.counts.dispatched++
    occupant.begin(nowMs)
  }

  #reject(occupant: Occupant, why: RejectReason): void {
    if (why === 'time-out') this.counts.timedOut++
    else if (why === 'cancelled') this.counts.cancelled++
    else this.counts.refused++
    occupant.reject(why)
  }
}
