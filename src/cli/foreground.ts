import type { Clock } from '../base/clock.js'
import type { RunningComponent } from '../base/component.js'
import { recordVariable, watchRunRecord } from '../local/home/run-record.js'

const shutdownGraceMs = 5_000

/** Waits until a component exits. Stops it gracefully on SIGINT or SIGTERM, or when the local cluster that started it is deleted. */
export async function runInForeground(component: RunningComponent, clock: Clock): Promise<void> {
  // A second signal exits immediately, as in Kubernetes components.
  let isStopping = false
  const stop = () => {
    if (isStopping) process.exit(1)
    isStopping = true
    void component.stop()
  }
  process.on('SIGINT', stop)
  process.on('SIGTERM', stop)
  const record = process.env[recordVariable]
  /** Open handles must not keep the process alive after a failure or after its cluster is deleted. */
  const endSoon = (code = 1) => void setTimeout(() => process.exit(code), shutdownGraceMs).unref()
  const onLost = () => {
    stop()
    endSoon()
  }
  const unwatch = record ? watchRunRecord({ file: record, pid: process.pid, clock, onLost }) : () => undefined
  try {
    // After a stop during the start, `done` reports whether the component failed.
    await component.ready.catch((error: unknown) => {
      if (!isStopping) throw error
    })
    await component.done
    endSoon(0)
  } catch (error) {
    // A component that failed to start may already be listening. It must exit so that its supervisor notices the failure.
    if (!isStopping) stop()
    endSoon()
    throw error
  } finally {
    unwatch()
  }
}
