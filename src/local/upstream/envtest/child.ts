/** Runs one of upstream's binaries for envtest, with its output on this process's. It never outlives this process. */
import { once } from 'node:events'
import type { Clock } from '../../../base/clock.js'
import { relay, writerOf } from '../../../base/node/backpressure.js'
import { spawnBound } from '../../../base/node/bound-child.js'

export interface Child {
  /** Resolves to the exit code, or to the signal that killed the process. */
  readonly exited: Promise<number | NodeJS.Signals>
  stop(signal: NodeJS.Signals): Promise<unknown>
}

/** The API server of v1.37 can hang in its shutdown if etcd stops first. envtest reports an error after 20 seconds. */
const graceMs = 10_000

export function startChild(program: string, args: readonly string[], clock: Clock): Child {
  const child = spawnBound(program, args)
  // `pipe` stops reading after a failed write, and the binary would then block on its log.
  relay(child.stdout, writerOf(process.stdout))
  relay(child.stderr, writerOf(process.stderr))
  const exited = once(child, 'close').then(([code, signal]) => (code ?? signal) as number | NodeJS.Signals)
  return {
    exited,
    stop(signal) {
      child.kill(signal)
      return exited.finally(clock.timer(graceMs, () => child.kill('SIGKILL')))
    },
  }
}
