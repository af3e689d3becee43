/** Runs the lifecycle hooks of containers that are host processes. */
import type { Container, LifecycleHandler, Pod } from '../../../api/types/core-v1.js'
import type { Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { untilAborted } from '../../../base/until-aborted.js'
import { type CommandResult, type Notice, RuntimeError } from '../../runtime.js'
import { runHook } from '../cri/lifecycle-hooks.js'

export interface ProcessHooksOptions {
  readonly clock: Clock
  readonly logger: Logger
  exec(uid: string, container: string, command: readonly string[], timeoutMs: number): Promise<CommandResult>
  /** Sends the stop signal to a container, and kills it after `graceMs`. */
  signal(uid: string, container: string, graceMs: number): void
  recordEvent(uid: string, notice: Notice): void
}

/** The current attempt of a container. */
interface Attempt {
  readonly uid: string
  readonly container: Container
  readonly starting: AbortController
  /** Ends the wait for the preStop hook. It is set while that hook runs. */
  stopping?: { readonly deadlineMs: number; readonly hurry: AbortController }
  hasRunPreStop: boolean
}

const defaultGraceSeconds = 30
/** Limits how long a hung postStart hook can block the start. */
const postStartMsMax = 600_000
/** The minimum time between the signal and the kill, even if the hook used up the grace period. */
const leastGraceMs = 2_000

export class ProcessHooks {
  readonly #options: ProcessHooksOptions
  /** The attempts by pod UID and container name. */
  readonly #attempts = new Map<string, Map<string, Attempt>>()

  constructor(options: ProcessHooksOptions) {
    this.#options = options
  }

  /** Runs the postStart hook of a container that has just started. If it fails, this stops the container and throws. */
  async started({ metadata: { uid = '' }, spec }: Pod, container: Container): Promise<void> {
    const { name, lifecycle } = container
    const attempt: Attempt = { uid, container, starting: new AbortController(), hasRunPreStop: false }
    this.#attempts.set(uid, (this.#attempts.get(uid) ?? new Map<string, Attempt>()).set(name, attempt))
    if (!lifecycle?.postStart) return
    const { signal } = attempt.starting
    try {
      await untilAborted(this.#run(attempt, lifecycle.postStart, postStartMsMax), signal)
    } catch (error) {
      if (signal.aborted) throw error
      // The hook's output may contain secrets, so it goes in the container status but not in events.
      this.#options.recordEvent(uid, { container: name, reason: 'FailedPostStartHook', message: 'PostStartHook failed', warning: true })
      this.stop(uid, name, (spec?.terminationGracePeriodSeconds ?? defaultGraceSeconds) * 1000)
      throw new RuntimeError('PostStartHookError', messageOf(error), { cause: error })
    }
  }

  /** Abandons the postStart hooks that the pod's containers wait for. */
  cancelStarts(uid: string): void {
    for (const { starting } of this.#attempts.get(uid)?.values() ?? [])
      starting.abort(new RuntimeError('StartCanceled', 'the pod is terminating'))
  }

  /** Runs the preStop hook of a running container once, and then signals the container. */
  stop(uid: string, name: string, graceMs: number): void {
    const { clock, signal } = this.#options
    const attempt = this.#attempts.get(uid)?.get(name)
    const hook = attempt?.container.lifecycle?.preStop
    const deadlineMs = clock.monotonic() + graceMs
    if (attempt?.stopping && deadlineMs >= attempt.stopping.deadlineMs) return
    attempt?.stopping?.hurry.abort()
    if (!attempt || !hook || attempt.hasRunPreStop || graceMs <= 0) return signal(uid, name, graceMs)
    void this.#preStop(attempt, hook, deadlineMs)
  }

  forget(uid: string): void {
    this.#attempts.delete(uid)
  }

  async #preStop(attempt: Attempt, hook: LifecycleHandler, deadlineMs: number): Promise<void> {
    const { clock, logger, signal, recordEvent } = this.#options
    const { uid, container } = attempt
    const { name } = container
    const hurry = new AbortController()
    attempt.stopping = { deadlineMs, hurry }
    attempt.hasRunPreStop = true
    await untilAborted(this.#run(attempt, hook, deadlineMs - clock.monotonic()), hurry.signal).catch((error: unknown) => {
      if (hurry.signal.aborted) return
      logger.error('PreStop hook failed', { container: name, error: messageOf(error) })
      recordEvent(uid, { container: name, reason: 'FailedPreStopHook', message: 'PreStopHook failed', warning: true })
    })
    delete attempt.stopping
    // The container may have exited and restarted in the meantime.
    if (!hurry.signal.aborted && this.#attempts.get(uid)?.get(name) === attempt)
      signal(uid, name, Math.max(deadlineMs - clock.monotonic(), leastGraceMs))
  }

  #run({ uid, container }: Attempt, hook: LifecycleHandler, timeoutMs: number): Promise<void> {
    const { clock, exec } = this.#options
    return runHook(hook, { container, podIp: '127.0.0.1', exec: (command, ms) => exec(uid, container.name, command, ms) }, clock, timeoutMs)
  }
}
