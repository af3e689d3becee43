import type { AnyContainer } from '../../../api/pods/containers.js'
import type { Cancel, Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { Logger } from '../../../base/logger.js'
import { retried, warning } from '../../../base/warning.js'
import type { Notice, StopSignal } from '../../runtime.js'
import type { CriClient } from './api/client.js'
import { runHook } from './lifecycle-hooks.js'
import type { ContainerEntry } from './pod-cache.js'

/**
 * Stops a container within its grace period by running the preStop hook, sending the stop signal and then killing it. A later request can
 * shorten the grace period. Failed runtime calls are retried.
 */
export interface ContainerStopsOptions {
  readonly client: CriClient
  readonly clock: Clock
  readonly logger: Logger
  find(uid: string, name: string): ContainerEntry | undefined
  specOf(uid: string, name: string): AnyContainer | undefined
  podIp(uid: string): string
  recordEvent(uid: string, notice: Notice): void
  /** Signals a container's main process without the runtime. Resolves to false if that is not possible. */
  sendSignal(criId: string, signal: StopSignal): Promise<boolean>
  /** Called after the runtime has stopped the container. */
  stopped(uid: string, entry: ContainerEntry): Promise<void>
}

interface Stop {
  readonly uid: string
  readonly entry: ContainerEntry
  deadlineMs: number
  hook: 'open' | 'runs' | 'done'
  /** Aborts the wait for a hook when the time that is left becomes shorter. */
  readonly hurry: AbortController
  /** Whether the kubelet has sent the stop signal itself. */
  isSignaled?: Promise<boolean>
  cancelKill?: Cancel
}

/** The minimum time between the signal and the kill, even if the hook used up the grace period. The hook gets the same extension. */
const leastGraceMs = 2_000
const retryMs = 2_000

export class ContainerStops {
  readonly #options: ContainerStopsOptions
  /** The pending stops by container ID. */
  readonly #stops = new Map<string, Stop>()

  constructor(options: ContainerStopsOptions) {
    this.#options = options
  }

  stop(uid: string, name: string, graceMs: number): void {
    const { find, clock } = this.#options
    const entry = find(uid, name)
    if (!entry || entry.view.state === 'exited') return
    const deadlineMs = clock.monotonic() + graceMs
    const asked = this.#stops.get(entry.criId)
    if (asked) {
      if (deadlineMs >= asked.deadlineMs) return
      asked.deadlineMs = deadlineMs
      asked.hurry.abort()
      if (asked.hook === 'done') void this.#signal(asked)
      return
    }
    const stop: Stop = { uid, entry, deadlineMs, hook: 'open', hurry: new AbortController() }
    this.#stops.set(entry.criId, stop)
    void this.#killContainer(stop, name)
  }

  /** Drops the pod's pending stops whose containers have exited. */
  changed(uid: string): void {
    for (const [id, stop] of this.#stops)
      if (stop.uid === uid && this.#options.find(uid, stop.entry.view.name)?.view.state === 'exited') this.#drop(id)
  }

  forget(uid: string): void {
    for (const [id, stop] of this.#stops) if (stop.uid === uid) this.#drop(id)
  }

  #drop(id: string): void {
    this.#stops.get(id)?.cancelKill?.()
    this.#stops.delete(id)
  }

  async #killContainer(stop: Stop, name: string): Promise<void> {
    const { clock, logger, specOf, recordEvent } = this.#options
    const hook = specOf(stop.uid, name)?.lifecycle?.preStop
    if (hook && stop.deadlineMs > clock.monotonic()) {
      stop.hook = 'runs'
      await Promise.race([this.#preStop(stop, name), hurried(stop)]).catch((error: unknown) => {
        // The hook's output may contain secrets, so it must not appear in events.
        logger.error('PreStop hook failed', { container: name, error: messageOf(error) })
        recordEvent(stop.uid, { container: name, reason: 'FailedPreStopHook', message: 'PreStopHook failed', warning: true })
      })
    }
    stop.hook = 'done'
    await this.#signal(stop)
  }

  async #preStop({ uid, entry, deadlineMs }: Stop, name: string): Promise<void> {
    const { client, clock, specOf, podIp } = this.#options
    const container = specOf(uid, name)
    const hook = container?.lifecycle?.preStop
    if (!container || !hook) return
    const leftMs = Math.max(deadlineMs - clock.monotonic(), 0)
    const target = {
      container,
      podIp: podIp(uid),
      exec: (command: readonly string[], ms: number) => client.execSync(entry.criId, command, ms + leastGraceMs),
    }
    await Promise.race([runHook(hook, target, clock, leftMs), clock.sleep(leftMs)])
  }

  async #signal(stop: Stop): Promise<void> {
    const { clock } = this.#options
    const isPending = (): boolean => this.#stops.get(stop.entry.criId) === stop
    const isSignaled = isPending() && (await (stop.isSignaled ??= this.#sendOwnSignal(stop)))
    if (!isPending()) return
    const graceMs = Math.max(stop.deadlineMs - clock.monotonic(), leastGraceMs)
    if (!isSignaled) return this.#stopInRuntime(stop, graceMs)
    stop.cancelKill?.()
    stop.cancelKill = clock.timer(graceMs, () => void this.#stopInRuntime(stop, 0))
  }

  /** A runtime that reports no stop signal for a container predates that field of the CRI, and would send the image's signal. */
  async #sendOwnSignal({ uid, entry: { criId, view } }: Stop): Promise<boolean> {
    const { specOf, sendSignal, recordEvent } = this.#options
    const signal = specOf(uid, view.name)?.lifecycle?.stopSignal
    if (!signal || view.stopSignal || view.state !== 'running') return false
    if (await sendSignal(criId, signal)) return true
    const message = `Cannot send ${signal}, because the container runtime does not support stopSignal. Sending the image's stop signal instead`
    recordEvent(uid, { container: view.name, reason: 'StopSignalUnsupported', message, warning: true })
    return false
  }

  async #stopInRuntime(stop: Stop, graceMs: number): Promise<void> {
    const { client, clock, logger, stopped } = this.#options
    const { criId, view } = stop.entry
    try {
      await client.stopContainer(criId, Math.ceil(graceMs / 1000))
      await stopped(stop.uid, stop.entry)
    } catch (error) {
      logger.warn(warning('Failed to stop a container, will retry', retried), { container: view.name, error: messageOf(error) })
      clock.timer(retryMs, () => void this.#signal(stop))
    }
  }
}

function hurried({ hurry }: Stop): Promise<void> {
  return new Promise((resolve) => hurry.signal.addEventListener('abort', () => resolve(), { once: true }))
}
