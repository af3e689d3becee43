import type { Clock } from '../../base/clock.js'
import type { Random } from '../../base/random.js'
import type { Container, ContainerStatus, Pod, Probe } from '../../api/types/core-v1.js'
import { delayScale, scaled } from '../../base/timeout-scale.js'
import { TimerQueue } from '../timer-queue.js'
import type { ProbeResults } from '../pods/plan.js'
import type { RuntimeContainer, RuntimePod } from '../runtime.js'
import { componentOf } from '../runtimes/native/native-runtime.js'
import { probeErroredMessage } from './probe-errored.js'

/**
 * Runs container probes and applies their thresholds. A container must pass its startup probe before the others run, and must pass its
 * readiness probe to be ready. A Quorate component in the kubelet's process reports its own startup through the runtime, which is faster,
 * so its startup probe is skipped. One in a container gets additional, early startup probes.
 *
 * Results reset when a container restarts. After a kubelet restart, they are restored from the pod's status.
 */
export interface ProberOptions {
  readonly clock: Clock
  readonly random: Random
  /** Runs one probe. Rejects on failure. Resolves, with an optional warning, on success or if the probe type is unsupported. */
  probe(target: ProbeTarget): Promise<string | void>
  /** Called when a container's probe result changes. */
  onChange(uid: string): void
  /** Records upstream's event for a failure or a warning. */
  recordEvent(uid: string, container: string, reason: 'Unhealthy' | 'ProbeWarning', message: string): void
  /** Called after every probe, for metrics. */
  onResult?(target: ProbeTarget, result: ProbeResult, seconds: number): void
}

export type ProbeResult = 'successful' | 'failed' | 'unknown'

export interface ProbeTarget {
  readonly kind: 'Startup' | 'Readiness' | 'Liveness'
  readonly probe: Probe
  readonly container: Container
  readonly podIp: string
  readonly timeoutMs: number
  /** The pod's UID. */
  readonly uid: string
  /** Whether the container is one of the cluster's own components, whose probes may share a connection. */
  readonly isComponent?: boolean
}

type Kind = ProbeTarget['kind']

interface ProbeWorker {
  readonly uid: string
  readonly kind: Kind
  readonly container: Container
  readonly id: string
  readonly podIp: string
  readonly probe: Probe
  /** True for a Quorate component, whose probes may share timer wake-ups. Other containers can number hundreds and stay spread out. */
  readonly isComponent: boolean
  readonly startedAtMs: number
  good: boolean
  successes: number
  failures: number
  busy: boolean
  /** True if a startup probe has reached its failure threshold. */
  gaveUp: boolean
  /** The shortened retry delay that applies until the container first becomes ready. */
  soonMs: number
}

/** Most containers are ready long before the default period of 10 s, so early retries are fast. The delay grows with each failure. */
const firstSoonMs = 250
const soonGrowth = 1.5
/** Early startup probes are this far apart, or this share of the container's age if that is longer. */
const earlyGapMsMin = 200
const earlyGapShare = 0.05

/** The kubelet could not run the probe, so the previous result still applies. */
export class ProbeUnavailableError extends Error {
  override readonly name = 'ProbeUnavailableError'
}

export class Prober implements ProbeResults {
  readonly #options: ProberOptions
  readonly #timers: TimerQueue<ProbeWorker>
  readonly #earlyTimers: TimerQueue<ProbeWorker>
  /** The probe workers by container ID. */
  readonly #workers = new Map<string, ProbeWorker[]>()
  /** The IDs of the probed containers, by pod UID. */
  readonly #pods = new Map<string, Set<string>>()

  constructor(options: ProberOptions) {
    this.#options = options
    this.#timers = new TimerQueue(options.clock, (worker) => void this.#doProbe(worker))
    this.#earlyTimers = new TimerQueue(options.clock, (worker) => void this.#probeEarly(worker))
  }

  started(container: RuntimeContainer): boolean {
    return container.started ?? (container.state === 'running' && this.#is('Startup', container))
  }

  ready(container: RuntimeContainer): boolean {
    return (container.ready ?? (container.state === 'running' && this.started(container))) && this.#is('Readiness', container)
  }

  alive(container: RuntimeContainer): boolean {
    return this.#is('Liveness', container) && !this.#gaveUp(container)
  }

  /** Returns whether the container's startup probe has reached its failure threshold. */
  #gaveUp({ id }: RuntimeContainer): boolean {
    return this.#workers.get(id)?.some(({ kind, gaveUp }) => kind === 'Startup' && gaveUp) ?? false
  }

  #is(kind: Kind, { id }: RuntimeContainer): boolean {
    return this.#workers.get(id)?.find((worker) => worker.kind === kind)?.good ?? true
  }

  /** Starts probing the pod's running containers, and stops probing the others. */
  observe(pod: Pod, runtime: RuntimePod | undefined): void {
    const uid = runtime?.uid ?? pod.metadata.uid ?? ''
    const running = new Set<string>()
    for (const state of runtime?.simulated ? [] : (runtime?.containers ?? [])) {
      // Only a component reports `started: false`. It is not probed until it serves.
      if (state.state !== 'running' || state.started === false) continue
      const container = [...(pod.spec?.containers ?? []), ...(pod.spec?.initContainers ?? [])].find(({ name }) => name === state.name)
      if (!container?.readinessProbe && !container?.livenessProbe && !container?.startupProbe) continue
      running.add(state.id)
      if (!this.#workers.has(state.id)) this.#begin(pod, { uid, container, podIp: runtime?.ips[0] ?? '' }, state)
    }
    for (const id of this.#pods.get(uid) ?? []) if (!running.has(id)) this.#end(id)
    if (running.size > 0) this.#pods.set(uid, running)
    else this.#pods.delete(uid)
  }

  stop(): void {
    this.#timers.stop()
    this.#earlyTimers.stop()
  }

  #begin(pod: Pod, target: Pick<ProbeWorker, 'uid' | 'container' | 'podIp'>, state: RuntimeContainer): void {
    const { container } = target
    const { id } = state
    const reportsStartup = state.started !== undefined
    const isComponent = reportsStartup || componentOf(container.image ?? '') !== undefined
    const before = statusBefore(pod, id)
    const startedAtMs = state.startedAtMs ?? this.#options.clock.now()
    const initialState = { startedAtMs, successes: 0, failures: 0, busy: false, gaveUp: false, soonMs: firstSoonMs }
    const of = (kind: Kind, probe: Probe | undefined, good: boolean): ProbeWorker[] =>
      probe ? [{ ...target, ...initialState, kind, id, probe: scaledProbe(kind, probe, container), isComponent, good }] : []
    const startup = reportsStartup ? [] : of('Startup', container.startupProbe, before?.started ?? false)
    const readiness = of('Readiness', container.readinessProbe, reportsStartup || (before?.ready ?? false))
    const all = [...startup, ...readiness, ...of('Liveness', container.livenessProbe, true)]
    this.#workers.set(id, all)
    const waits = startup.some(({ good }) => !good)
    for (const worker of all) {
      if (worker.kind === 'Startup' ? worker.good : waits) continue
      this.#schedule(worker, startedAtMs, reportsStartup)
      if (worker.kind === 'Startup' && isComponent) this.#scheduleEarly(worker)
    }
  }

  #schedule(worker: ProbeWorker, startedAtMs: number | undefined, spread: boolean): void {
    const { clock, random } = this.#options
    const nowMs = clock.now()
    const firstMs = (startedAtMs ?? nowMs) + (worker.probe.initialDelaySeconds ?? 0) * 1000
    // Spread over a period, so that the probes of a node that has just come up do not all fall together.
    const late = spread || nowMs - firstMs > periodMs(worker)
    this.#timers.set(worker, Math.max(firstMs, nowMs) + (late ? random.next() * periodMs(worker) : 0))
  }

  #scheduleEarly(worker: ProbeWorker): void {
    const nowMs = this.#options.clock.now()
    const gapMs = Math.max(earlyGapMsMin * delayScale(), (nowMs - worker.startedAtMs) * earlyGapShare)
    if (gapMs < periodMs(worker)) this.#earlyTimers.set(worker, nowMs + gapMs)
  }

  /**
   * kubeadm's manifests delay the first startup probe by ten seconds, and a component needs about one. Only a success counts here, so the
   * component keeps all the time that its manifest allows.
   */
  async #probeEarly(worker: ProbeWorker): Promise<void> {
    if (!this.#isActive(worker)) return
    const { clock, probe, onResult } = this.#options
    const target = targetOf(worker)
    const sinceMs = clock.monotonic()
    const [{ status }] = await Promise.allSettled([probe(target)])
    if (!this.#isActive(worker)) return
    if (status === 'rejected') return this.#scheduleEarly(worker)
    onResult?.(target, 'successful', (clock.monotonic() - sinceMs) / 1000)
    this.#applyResult(worker, undefined)
  }

  /** Returns false after the container has stopped, and for a startup probe that has its final result. */
  #isActive(worker: ProbeWorker): boolean {
    if (worker.kind === 'Startup' && (worker.good || worker.gaveUp)) return false
    return this.#workers.get(worker.id)?.includes(worker) ?? false
  }

  #end(id: string): void {
    for (const worker of this.#workers.get(id) ?? []) this.#timers.delete(worker)
    this.#workers.delete(id)
  }

  async #doProbe(worker: ProbeWorker): Promise<void> {
    const { clock, probe } = this.#options
    this.#timers.set(worker, clock.now() + (worker.isComponent ? clock.roughly(periodMs(worker)) : periodMs(worker)))
    // Skip this period if the previous probe is still running.
    if (worker.busy) return
    worker.busy = true
    const { kind, container, uid } = worker
    const target = targetOf(worker)
    const sinceMs = clock.monotonic()
    const outcome = await probe(target).then(
      (warning) => ({ warning, failure: undefined }),
      (error: unknown) => ({ warning: undefined, failure: error instanceof Error ? error : new Error(String(error)) }),
    )
    worker.busy = false
    if (!this.#isActive(worker)) return
    const { failure, warning } = outcome
    const result = failure ? (failure instanceof ProbeUnavailableError ? 'unknown' : 'failed') : 'successful'
    this.#options.onResult?.(target, result, (clock.monotonic() - sinceMs) / 1000)
    if (failure instanceof ProbeUnavailableError)
      this.#options.recordEvent(uid, container.name, 'Unhealthy', probeErroredMessage(kind, failure.message))
    else {
      if (warning) this.#options.recordEvent(uid, container.name, 'ProbeWarning', `${kind} probe warning: ${warning}`)
      this.#applyResult(worker, failure?.message)
    }
  }

  /** Stops a finished startup probe, and starts the other probes if it succeeded. */
  #startupOver(startup: ProbeWorker): void {
    this.#timers.delete(startup)
    if (!startup.good) return
    for (const worker of this.#workers.get(startup.id) ?? []) if (worker.kind !== 'Startup') this.#schedule(worker, undefined, false)
  }

  /** Schedules an early retry. Kubernetes allows extra readiness probes while a container is not ready. */
  #retrySoon(worker: ProbeWorker): void {
    if (worker.kind !== 'Readiness' || worker.good || worker.soonMs >= periodMs(worker)) return
    this.#timers.setEarlier(worker, this.#options.clock.now() + worker.soonMs)
    worker.soonMs *= soonGrowth
  }

  #applyResult(worker: ProbeWorker, failure: string | undefined): void {
    const { successThreshold = 1, failureThreshold = 3 } = worker.probe
    if (failure !== undefined) this.#retrySoon(worker)
    if (failure === undefined) {
      worker.failures = 0
      worker.successes++
      if (worker.good || worker.successes < successThreshold) return
    } else {
      worker.successes = 0
      worker.failures++
      this.#options.recordEvent(worker.uid, worker.container.name, 'Unhealthy', `${worker.kind} probe failed: ${failure}`)
      if (worker.failures < failureThreshold) return
      if (worker.kind === 'Startup') worker.gaveUp = true
      else if (!worker.good) return
    }
    worker.good = failure === undefined
    if (worker.good) worker.soonMs = Number.POSITIVE_INFINITY
    if (worker.kind === 'Startup') this.#startupOver(worker)
    this.#options.onChange(worker.uid)
  }
}

/** Returns the reported status of this container ID, which has the probe results from before a kubelet restart. */
function statusBefore({ status }: Pod, id: string): ContainerStatus | undefined {
  return [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])].find(({ containerID }) => containerID === id)
}

function targetOf({ kind, uid, container, podIp, probe, isComponent }: ProbeWorker): ProbeTarget {
  return { kind, isComponent, uid, container, podIp, probe, timeoutMs: (probe.timeoutSeconds ?? 1) * 1000 }
}

function periodMs({ probe }: ProbeWorker): number {
  return (probe.periodSeconds ?? 10) * 1000
}

/** Applies the timeout scale to the probes of Quorate's components. A manifest cannot do that, because nodes differ in speed. */
function scaledProbe(kind: Kind, probe: Probe, { image = '' }: Container): Probe {
  if (componentOf(image) === undefined) return probe
  const { periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = probe
  return {
    ...probe,
    // Each probe costs a TLS handshake, and the control plane's readiness probes run every second.
    periodSeconds: kind === 'Readiness' ? Math.max(periodSeconds, delayScale()) : periodSeconds,
    timeoutSeconds: scaled(timeoutSeconds),
    failureThreshold: kind === 'Startup' ? scaled(failureThreshold) : failureThreshold,
  }
}
