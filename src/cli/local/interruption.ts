import type { Clock } from '../../base/clock.js'
import type { Progress, Work } from '../../local/config/options.js'
import { silentProgress, terminalProgress } from './progress.js'

export interface TerminalWork extends Work {
  readonly progress: Progress & { end(): void }
}

/** Runs `act` with its progress on `out`, if given. The first SIGINT or SIGTERM aborts its signal, and the second exits. */
export async function withInterruption<T>(
  clock: Clock,
  out: NodeJS.WriteStream | undefined,
  act: (work: TerminalWork) => Promise<T>,
): Promise<T> {
  const interrupted = new AbortController()
  const interrupt = (): void => {
    if (interrupted.signal.aborted) process.exit(130)
    interrupted.abort()
  }
  process.on('SIGINT', interrupt)
  process.on('SIGTERM', interrupt)
  const progress = out ? terminalProgress(clock, out) : silentProgress
  try {
    return await act({ progress, signal: interrupted.signal })
  } finally {
    progress.end()
    process.off('SIGINT', interrupt)
    process.off('SIGTERM', interrupt)
    if (interrupted.signal.aborted) process.exitCode = 130
  }
}
