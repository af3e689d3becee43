/**
 * Defines the lifecycle that all components share. A component receives its dependencies and returns a handle, so the same code can run in
 * a test, in a node's process or as a command.
 */
import type { Clock } from './clock.js'
import type { Logger } from './logger.js'
import type { Random } from './random.js'

/** The dependencies that the caller passes to every component. */
export interface ComponentDeps {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** If true, the component records no Events. */
  readonly dropsEvents?: boolean | undefined
}

/** A handle to a component that has been started. */
export interface RunningComponent {
  /** Resolves when the component is serving. Rejects with the cause if the component fails to start. */
  readonly ready: Promise<void>
  /** Resolves when the component has finished or was stopped. Rejects with the cause if it exits with a fatal error. */
  readonly done: Promise<void>
  /**
   * Stops the component. By default the shutdown is graceful: the component releases its leases, finishes its requests and closes its
   * connections. `crash: true` simulates SIGKILL: the component drops all work immediately and does not release its leases.
   */
  stop(how?: { crash?: boolean }): Promise<void>
}
