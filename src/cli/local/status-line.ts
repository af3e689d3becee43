import type { Clock } from '../../base/clock.js'
import { terminalProgress } from './progress.js'

/** A terminal has one line that changes. A log gets a new line each time. */
const intervalMs = { terminal: 500, log: 10_000 }

/** Returns the result of `run`, and prints its progress meanwhile. A short run prints nothing. */
export async function withStatusLine<T>(
  clock: Clock,
  out: NodeJS.WriteStream,
  first: string,
  run: (setText: (text: string) => void) => Promise<T>,
): Promise<T> {
  const progress = terminalProgress(clock, out)
  let text = first
  const schedule = (): (() => void) =>
    clock.timer(out.isTTY ? intervalMs.terminal : intervalMs.log, () => {
      if (out.isTTY) progress.working(text)
      else progress.done(text)
      cancel = schedule()
    })
  let cancel = schedule()
  try {
    return await run((next) => {
      text = next
    })
  } finally {
    cancel()
    progress.end()
  }
}
