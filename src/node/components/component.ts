import type { RunningComponent } from '../../base/component.js'
import { QuorateError } from '../../base/errors.js'
import { nextTurn } from '../../base/next-turn.js'
import type { HostedDeps } from '../../client/hosted.js'

/** A component as `quorate NAME` or a static pod runs it. */
export interface ComponentMain {
  readonly name: string
  /** What --help prints. */
  help(): string
  /** What --version prints. Absent: there is no such flag, or the component answers it itself. */
  readonly version?: string
  /** Throws FlagError synchronously; everything else rejects `ready`. */
  start(argv: readonly string[], deps: HostedDeps): RunningComponent
}

/**
 * Wraps an asynchronous start in a RunningComponent. `stop` aborts `stopping`: a start that waits for something outside the process
 * must then release what it holds, such as its port, and reject. A graceful stop waits for that; a crash waits for one turn at most.
 */
export function running(
  start: (fail: (error: Error) => void, stopping: AbortSignal) => Promise<{ stop(how?: { crash?: boolean }): Promise<void> }>,
): RunningComponent {
  let finish: () => void = () => undefined
  let fail: (error: Error) => void = () => undefined
  const done = new Promise<void>((resolve, reject) => {
    finish = resolve
    fail = reject
  })
  // Whoever does not wait for the end must not be killed by its rejection.
  done.catch(() => undefined)
  const stopping = new AbortController()
  const started = start((error) => fail(error), stopping.signal)
  let isStarting = true
  const ready = started
    .finally(() => {
      isStarting = false
    })
    .then(() => undefined)
  ready.catch((error: Error) => {
    if (error !== stopping.signal.reason) fail(error)
  })
  return {
    ready,
    done,
    async stop(how) {
      stopping.abort(new QuorateError('StartInterrupted', 'stopped before it was ready'))
      if (how?.crash && isStarting) {
        // A start that hangs (its store is gone) must not keep alive what is to die.
        await Promise.race([started.then((component) => component.stop(how)).catch(() => undefined), nextTurn()])
        return finish()
      }
      const component = await started.catch(() => undefined)
      await component?.stop(how)
      finish()
    },
  }
}
