/**
 * Starts a program before its input is available, so that a sync does not wait for it to load. This suits programs that inspect no state
 * until they have read all input, such as `nft -f -`.
 */
import type { StartedProgram, StartProgram } from './program.js'

export interface StartedAhead {
  run(input: Iterable<string>): Promise<string>
  /** Stops the waiting process. A run in progress continues. */
  close(): Promise<void>
}

export function startedAhead(start: StartProgram, program: string, args: readonly string[]): StartedAhead {
  let next: StartedProgram | undefined
  let closed = false
  return {
    async run(input) {
      // It may have been killed while it waited.
      const current = next?.isRunning ? next : start(program, args)
      next = undefined
      try {
        return await current.finish(input)
      } finally {
        if (!closed) next ??= start(program, args)
      }
    },
    async close() {
      closed = true
      await next?.finish().catch(() => undefined)
    },
  }
}
