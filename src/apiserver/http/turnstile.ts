/**
 * Admits a few requests per turn of the event loop, in arrival order.
 *
 * One read from a busy connection can deliver dozens of requests. Their promises would advance in lockstep, so the store would be idle
 * during validation and this process would be idle during the commits. With 64 writers, this limit raised write throughput by a seventh.
 */
const perTurn = 8
/**
 * By default, a request that has waited this long passes in the next turn regardless of the limit. Controllers in the same process can make
 * each turn long. A fixed number per turn would then starve every client on the network, including kubelets.
 */
const waitMsMaxDefault = 50

interface Waiting {
  readonly goOn: () => void
  readonly sinceMs: number
}

export class Turnstile {
  readonly #nowMs: () => number
  readonly #waitMsMax: number
  readonly #waiting: Waiting[] = []
  #passed = 0

  constructor(nowMs: () => number = () => performance.now(), waitMsMax = waitMsMaxDefault) {
    this.#nowMs = nowMs
    this.#waitMsMax = waitMsMax
  }

  /** Runs the function now, or in one of the next turns. */
  pass(proceed: () => void): void {
    if (this.#passed < perTurn) this.#admit(proceed)
    else this.#waiting.push({ goOn: proceed, sinceMs: this.#nowMs() })
  }

  #admit(proceed: () => void): void {
    if (this.#passed++ === 0) setImmediate(() => this.#nextTurn())
    proceed()
  }

  #nextTurn(): void {
    this.#passed = 0
    if (this.#waiting.length === 0) return
    const overdueMs = this.#nowMs() - this.#waitMsMax
    let count = perTurn
    while ((this.#waiting[count]?.sinceMs ?? Number.POSITIVE_INFINITY) <= overdueMs) count++
    for (const { goOn } of this.#waiting.splice(0, count)) this.#admit(goOn)
  }
}
