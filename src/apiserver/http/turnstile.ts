/**
 * Admits a few requests per turn of the event loop. The senders take turns, and each sender's requests pass in arrival order.
 *
 * One read from a busy connection can deliver dozens of requests. Their promises would advance in lockstep, so the store would be idle
 * during validation and this process would be idle during the commits. With 64 writers, this limit raised write throughput by a seventh.
 */
export const perTurn = 8
/**
 * Controllers in the same process make each turn longer, and would then starve the clients on the network, including kubelets. Requests
 * that have waited this long therefore get a higher limit. It is still a limit, because a turn that served a whole backlog would delay the
 * responses of all clients.
 */
const overdueMs = 50
const overduePerTurnDefault = 32
/** The higher limit ends after this much work in a turn. During a full garbage collection, each request takes several times as long. */
const overdueWorkMs = 25

interface Waiting {
  readonly proceed: () => void
  readonly sinceMs: number
}

export class Turnstile {
  readonly #nowMs: () => number
  readonly #overduePerTurn: number
  /** The requests of each sender. The first sender is next. */
  readonly #waiting = new Map<unknown, Waiting[]>()
  #passed = 0

  constructor(nowMs: () => number = () => performance.now(), overduePerTurn = overduePerTurnDefault) {
    this.#nowMs = nowMs
    this.#overduePerTurn = overduePerTurn
  }

  /** Runs the function now, or in one of the next turns. `sender` is any value that identifies a connection. */
  pass(proceed: () => void, sender?: unknown): void {
    if (this.#passed < perTurn) return this.#admit(proceed)
    const queue = this.#waiting.get(sender) ?? []
    queue.push({ proceed, sinceMs: this.#nowMs() })
    this.#waiting.set(sender, queue)
  }

  #admit(proceed: () => void): void {
    if (this.#passed++ === 0) setImmediate(() => this.#nextTurn())
    proceed()
  }

  #nextTurn(): void {
    this.#passed = 0
    this.#admitGroup(this.#nowMs())
  }

  #admitGroup(turnStartMs: number): void {
    const limit = this.#passed + perTurn
    // The loop also visits the senders that it moves to the end.
    for (const [sender, queue] of this.#waiting) {
      // The time of the turn must include the work on this group.
      if (this.#passed >= limit) return afterPromises(() => this.#admitOverdue(turnStartMs))
      const { proceed } = queue.shift() as Waiting
      this.#waiting.delete(sender)
      if (queue.length > 0) this.#waiting.set(sender, queue)
      this.#admit(proceed)
    }
  }

  #admitOverdue(turnStartMs: number): void {
    const nowMs = this.#nowMs()
    if (this.#passed >= this.#overduePerTurn || nowMs - turnStartMs >= overdueWorkMs) return
    if ([...this.#waiting.values()].some(([first]) => first && nowMs - first.sinceMs >= overdueMs)) this.#admitGroup(turnStartMs)
  }
}

/**
 * Calls `act` in this turn of the event loop, once no promise can advance. Node.js empties the microtask queue before it runs a tick that
 * a microtask has scheduled.
 */
function afterPromises(act: () => void): void {
  queueMicrotask(() => process.nextTick(act))
}
