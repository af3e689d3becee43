import type { Cancel } from '../../base/clock.js'
import type { View } from '../controller.js'

/** Discovery runs at this interval, as it does upstream, and `changedMs` after the served APIs may have changed. */
const resyncMs = 30_000
const changedMs = 500

/** Returns a function that requests an early call of `run`, which is also called periodically until the controller stops. */
export function scheduleDiscovery({ clock, signal }: View, run: () => void): () => void {
  let cancel: Cancel | undefined
  let pendingMs: number | undefined
  const runAfter = (ms: number): void => {
    if (signal.aborted || pendingMs === ms) return
    pendingMs = ms
    cancel?.()
    cancel = clock.timer(ms, () => {
      pendingMs = undefined
      runAfter(resyncMs)
      run()
    })
  }
  signal.addEventListener('abort', () => cancel?.(), { once: true })
  runAfter(resyncMs)
  return () => runAfter(changedMs)
}
