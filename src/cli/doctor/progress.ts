import type { Clock } from '../../base/clock.js'
import type { OnProgress } from '../../doctor/reads/reader.js'
import { terminalProgress } from '../local/progress.js'

/** A terminal has one line that changes. A log gets a new line each time. */
const intervalMs = { terminal: 500, log: 10_000 }

/** Returns the result of `run`, and prints its progress meanwhile. A short run prints nothing. */
export async function withProgress<T>(clock: Clock, out: NodeJS.WriteStream, run: (onProgress: OnProgress) => Promise<T>): Promise<T> {
  const progress = terminalProgress(clock, out)
  let text = 'Checking the cluster'
  const schedule = (): (() => void) =>
    clock.timer(out.isTTY ? intervalMs.terminal : intervalMs.log, () => {
      if (out.isTTY) progress.working(text)
      else progress.done(text)
      cancel = schedule()
    })
  let cancel = schedule()
  try {
    return await run((finished, started) => {
      text = `Checking the cluster: ${finished} of ${started} requests finished`
    })
  } finally {
    cancel()
    progress.end()
  }
}
