/** Keeps an uncaught error in one hosted component from terminating the node's process. */
import { NativeRuntime } from './native-runtime.js'
import type { HostedDeps } from '../../../client/hosted.js'

/**
 * Makes an uncaught error restart the node's components, until the returned function is called. Does nothing if the process already has
 * a handler, such as a test runner's.
 */
export function guardProcess(runtime: NativeRuntime, { logger }: HostedDeps): () => void {
  const events = ['uncaughtException', 'unhandledRejection'] as const
  if (events.some((event) => process.listenerCount(event) > 0)) return () => undefined
  const panic = (error: unknown) => {
    logger.error('Restarting all components on this node after an uncaught error', {
      error: error instanceof Error ? (error.stack ?? error.message) : String(error),
    })
    runtime.panic(error)
  }
  for (const event of events) process.on(event, panic)
  return () => {
    for (const event of events) process.off(event, panic)
  }
}
