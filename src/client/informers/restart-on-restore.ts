/**
 * Restarts work whose memory is invalid once the store has gone back in time, such as expected pods, assumed bindings and allocated
 * ranges. A new run builds all of that from the restored state. Two runs never overlap.
 */
import type { Logger } from '../../base/logger.js'
import { warning } from '../../base/warning.js'

export interface Run {
  /** Resolves when the run's caches are filled. */
  readonly synced: Promise<void>
  /** Resolves when the run has ended after its signal was aborted. */
  readonly stopped: Promise<void>
}

/** Returns a run that is synced with the first one that `start` returns, and stopped with the last one. */
export function restartOnRestore(
  { signal, logger }: { readonly signal: AbortSignal; readonly logger: Logger },
  start: (signal: AbortSignal, onRestore: () => void) => Run,
): Run {
  const ending = new AbortController()
  const end = (): void => ending.abort(signal.reason)
  if (signal.aborted) end()
  else signal.addEventListener('abort', end, { once: true })
  const { synced, stopped } = start(ending.signal, () => ending.abort(new Error('the store was restored')))
  const restart = async (): Promise<void> => {
    signal.removeEventListener('abort', end)
    if (signal.aborted) return
    logger.warn(
      warning('The store was restored to an earlier state; restarting with new caches', {
        changesNoResult: 'the component starts over from the restored state',
      }),
    )
    await restartOnRestore({ signal, logger }, start).stopped
  }
  return { synced, stopped: stopped.then(restart) }
}
