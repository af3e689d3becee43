/** A time limit that starts again whenever the work makes progress. */
import type { Cancel, Clock } from './clock.js'
import { scaled } from './timeout-scale.js'

export interface ProgressLimit {
  /** Restarts the limit the first time that a step is reached. Work that goes back and forth between steps therefore still times out. */
  reached(step: string): void
  readonly cancel: Cancel
}

/** Calls `onTimeout` once `timeoutMs`, multiplied by the timeout scale, has passed without a new step. */
export function progressLimit(clock: Clock, timeoutMs: number, onTimeout: () => void): ProgressLimit {
  const steps = new Set<string>()
  let isOver = false
  const start = (): Cancel =>
    clock.timer(scaled(timeoutMs), () => {
      isOver = true
      onTimeout()
    })
  let cancelTimer = start()
  return {
    reached(step) {
      if (isOver || steps.has(step)) return
      steps.add(step)
      cancelTimer()
      cancelTimer = start()
    },
    cancel() {
      isOver = true
      cancelTimer()
    },
  }
}
