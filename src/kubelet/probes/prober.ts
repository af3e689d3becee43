import type { Clock } from '../../base/clock.js'
import type { Random } from '../../base/random.js'
import type { Container, ContainerStatus, Pod, Probe } from '../../api/types/core-v1.js'
import { Agenda } from '../agenda.js'
import type { ProbeResults } from '../pods/plan.js'
import type { RuntimeContainer, RuntimePod } from '../runtime.js'

/**
 * Runs container probes and applies their thresholds. A container must pass its startup probe before the others run, and must pass its
 * readiness probe to be ready. A Quorate component reports its own startup through the runtime, which is faster, so its startup probe is
 * skipped.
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
  answered?(target: ProbeTarget, result: ProbeResult, seconds: number): void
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
}

type Kind = ProbeTarget['kind']

interface Watched {
  readonly uid: string
  readonly kind: Kind
  readonly container: Container
  readonly id: string
  readonly podIp: string
  readonly probe: Probe
  /** True for a Quorate component, whose probes may share timer wake-ups. Other containers can number hundreds and stay spread out. */
  readonly isComponent: boolean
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

/** The kubelet could not run the probe, so the previous result still applies. */
export class NoVerdict extends Error {
  override readonly name = 'NoVerdict'
}

export class Prober implements ProbeResults {
  readonly #options: ProberOptions
  readonly #agenda: Agenda<Watched>
  /** The probe workers by container ID. */
  readonly #watched = new Map<string, Watched[]>()
  /** The IDs of the probed containers, by pod UID. */
  readonly #pods = new Map<string, Set<string>>()

  constructor(options: ProberOptions) {
    this.#options = options
    this.#agenda = new Agenda(options.clock, (watched) => void this.#ask(watched))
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
    return this.#watched.get(id)?.some(({ kind, gaveUp }) => kind === 'Startup' && gaveUp) ?? false
  }

  #is(kind: Kind, { id }: RuntimeContainer): boolean {
    return this.#watched.get(id)?.find((watched) => watched.kind === kind)?.good ?? true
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
      if (!this.#watched.has(state.id)) this.#begin(pod, { uid, container, podIp: runtime?.ips[0] ?? '' }, state)
    }
    for (const id of this.#pods.get(uid) ?? []) if (!running.has(id)) this.#end(id)
    if (running.size > 0) this.#pods.set(uid, running)
    else this.#pods.delete(uid)
  }

  stop(): void {
    this.#agenda.stop()
  }

  #begin(pod: Pod, target: Pick<Watched, 'uid' | 'container' | 'podIp'>, state: RuntimeContainer): void {
    const { container } = target
    const { id } = state
    const told = state.started !== undefined
    const before = statusBefore(pod, id)
    const unasked = { successes: 0, failures: 0, busy: false, gaveUp: false, soonMs: firstSoonMs }
    const of = (kind: Kind, probe: Probe | undefined, good: boolean): Watched[] =>
      probe ? [{ ...target, ...unasked, kind, id, probe, isComponent: told, good }] : []
    const startup = told ? [] : of('Startup', container.startupProbe, before?.started ?? false)
    const readiness = of('Readiness', container.readinessProbe, told || (before?.ready ?? false))
    const all = [...startup, ...readiness, ...of('Liveness', container.livenessProbe, true)]
    this.#watched.set(id, all)
    const waits = startup.some(({ good }) => !good)
    for (const watched of all) {
      if (watched.kind === 'Startup' ? watched.good : waits) continue
      this.#schedule(watched, state.startedAtMs, told)
    }
  }

  #schedule(watched: Watched, startedAtMs: number | undefined, spread: boolean): void {
    const { clock, random } = this.#options
    const nowMs = clock.now()
    const firstMs = (startedAtMs ?? nowMs) + (watched.probe.initialDelaySeconds ?? 0) * 1000
    // Spread over a period, so that the probes of a node that has just come up do not all fall together.
    const late = spread || nowMs - firstMs > periodMs(watched)
    this.#agenda.set(watched, Math.max(firstMs, nowMs) + (late ? random.next() * periodMs(watched) : 0))
  }

  #end(id: string): void {
    for (const watched of this.#watched.get(id) ?? []) this.#agenda.delete(watched)
    this.#watched.delete(id)
  }

  async #ask(watched: Watched): Promise<void> {
    const { clock, probe } = this.#options
    this.#agenda.set(watched, clock.now() + (watched.isComponent ? clock.roughly(periodMs(watched)) : periodMs(watched)))
    // Skip this period if the previous probe is still running.
    if (watched.busy) return
    watched.busy = true
    const { kind, container, podIp, uid } = watched
    const target = { kind, uid, container, podIp, probe: watched.probe, timeoutMs: (watched.probe.timeoutSeconds ?? 1) * 1000 }
    const sinceMs = clock.monotonic()
    const outcome = await probe(target).then(
      (warning) => ({ warning, failure: undefined }),
      (error: unknown) => ({ warning: undefined, failure: error instanceof Error ? error : new Error(String(error)) }),
    )
    watched.busy = false
    if (!this.#watched.get(watched.id)?.includes(watched)) return
    const { failure, warning } = outcome
    const result = failure ? (failure instanceof NoVerdict ? 'unknown' : 'failed') : 'successful'
    this.#options.answered?.(target, result, (clock.monotonic() - sinceMs) / 1000)
    if (failure instanceof NoVerdict)
      this.#options.recordEvent(uid, container.name, 'Unhealthy', `${kind} probe errored and resulted in unknown state: ${failure.message}`)
    else {
      if (warning) this.#options.recordEvent(uid, container.name, 'ProbeWarning', `${kind} probe warning: ${warning}`)
      this.#answered(watched, failure?.message)
    }
  }

  /** Stops a finished startup probe, and starts the other probes if it succeeded. */
  #startupOver(startup: Watched): void {
    this.#agenda.delete(startup)
    if (!startup.good) return
    for (const watched of this.#watched.get(startup.id) ?? []) if (watched.kind !== 'Startup') this.#schedule(watched, undefined, false)
  }

  /** Schedules an early retry. Kubernetes allows extra readiness probes while a container is not ready. */
  #askSoon(watched: Watched): void {
    if (watched.kind !== 'Readiness' || watched.good || watched.soonMs >= periodMs(watched)) return
    this.#agenda.setEarlier(watched, this.#options.clock.now() + watched.soonMs)
    watched.soonMs *= soonGrowth
  }

  #answered(watched: Watched, failure: string | undefined): void {
    const { successThreshold = 1, failureThreshold = 3 } = watched.probe
    if (failure !== undefined) this.#askSoon(watched)
    if (failure === undefined) {
      watched.failures = 0
      watched.successes++
      if (watched.good || watched.successes < successThreshold) return
    } else {
      watched.successes = 0
      watched.failures++
      this.#options.recordEvent(watched.uid, watched.container.name, 'Unhealthy', `${watched.kind} probe failed: ${failure}`)
      if (watched.failures < failureThreshold) return
      if (watched.kind === 'Startup') watched.gaveUp = true
      else if (!watched.good) return
    }
    watched.good = failure === undefined
    if (watched.good) watched.soonMs = Number.POSITIVE_INFINITY
    if (watched.kind === 'Startup') this.#startupOver(watched)
    this.#options.onChange(watched.uid)
  }
}

/** Returns the reported status of this container ID, which has the probe results from before a kubelet restart. */
function statusBefore({ status }: Pod, id: string): ContainerStatus | undefined {
  return [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])].find(({ containerID }) => containerID === id)
}

function periodMs({ probe }: Watched): number {
  return (probe.periodSeconds ?? 10) * 1000
}
