/** Tracks the time-weighted mean, standard deviation and peak of seat demand. */
export class SeatDemand {
  #value = 0
  #sinceMs: number
  #startedMs: number
  #sum = 0
  #squares = 0
  #peak = 0

  constructor(nowMs: number) {
    this.#sinceMs = nowMs
    this.#startedMs = nowMs
  }

  add(change: number, nowMs: number): void {
    this.#pass(nowMs)
    this.#value += change
    if (this.#value > this.#peak) this.#peak = this.#value
  }

  /** Returns the statistics since the last call and starts a new period. */
  period(nowMs: number): { average: number; deviation: number; peak: number } {
    this.#pass(nowMs)
    const elapsed = nowMs - this.#startedMs
    const average = elapsed > 0 ? this.#sum / elapsed : this.#value
    const variance = elapsed > 0 ? this.#squares / elapsed - average * average : 0
    const peak = this.#peak
    this.#startedMs = nowMs
    this.#sum = 0
    this.#squares = 0
    this.#peak = this.#value
    return { average, deviation: Math.sqrt(Math.max(0, variance)), peak }
  }

  #pass(nowMs: number): void {
    const elapsed = nowMs - this.#sinceMs
    this.#sinceMs = nowMs
    this.#sum += this.#value * elapsed
    this.#squares += this.#value * this.#value * elapsed
  }
}
