import type { Clock } from '../../base/clock.js'

/** Runs one task at a time. A caller waits only briefly, and a slow task continues, because repeating it would add to a busy host's load. */
export class Background {
  readonly #clock: Clock
  #running: Promise<void> | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Starts the task and waits up to `waitMs` for it, unless an earlier one is still running. The task must not reject. */
  async run(task: () => Promise<void>, waitMs: number): Promise<void> {
    if (this.#running) return
    this.#running = task().finally(() => {
      this.#running = undefined
    })
    await this.wait(waitMs)
  }

  /** Waits up to `waitMs` for the running task. */
  async wait(waitMs: number): Promise<void> {
    const running = this.#running
    if (!running) return
    await new Promise<void>((resolve) => {
      const cancel = this.#clock.timer(waitMs, resolve)
      void running.finally(cancel).finally(resolve)
    })
  }
}
