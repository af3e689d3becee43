import type { Clock } from '../../base/clock.js'
import type { OnProgress } from '../../doctor/reads/reader.js'
import { withStatusLine } from '../local/status-line.js'

/** Returns the result of `run`, and prints the number of its requests meanwhile. */
export function withProgress<T>(clock: Clock, out: NodeJS.WriteStream, run: (onProgress: OnProgress) => Promise<T>): Promise<T> {
  return withStatusLine(clock, out, 'Checking the cluster', (setText) =>
    run((finished, started) => setText(`Checking the cluster: ${finished} of ${started} requests finished`)),
  )
}
