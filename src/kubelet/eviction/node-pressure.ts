import type { Pod } from '../../api/types/core-v1.js'
import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { retried, warning } from '../../base/warning.js'
import { healthyStates, type NodeState } from '../nodes/node-object.js'
import type { PodFailure } from '../pods/status.js'
import type { EvictionManager } from './eviction-manager.js'
import type { Candidate } from './ranking.js'
import { type Observations, type Pressure, pressureOf, type Signal } from './signals.js'

/**
 * Runs the eviction loop every ten seconds. It updates the pressure conditions, reclaims node resources and evicts pods. Callbacks do the
 * measuring and killing.
 */
export interface NodePressureOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly manager: EvictionManager
  observe(): Promise<Observations>
  /** Returns the active pods and their usage. Under `pressure`, the usage of that resource must be current. */
  candidates(pressure: Pressure | undefined): Promise<readonly Candidate[]>
  /** Removes unused images and dead containers, if that helps with the signal. */
  reclaim?(signal: Signal): Promise<void>
  /** Called for each eviction, for metrics. */
  onEviction?(signal: string): void
}

export interface PressureHost {
  readonly nodeName: string
  evict(uid: string, podFailure: PodFailure): void
  /** Returns whether the pod still has running containers or volumes. */
  isActive(uid: string): boolean
  /** Called when the conditions change. */
  changed(): void
  event(type: 'Normal' | 'Warning', reason: string, message: string): void
}

/** Upstream's monitoringInterval. */
const intervalMs = 10_000
/** The timeout and polling interval for the cleanup of an evicted pod. */
const cleanupMs = 30_000
const cleanupPollMs = 1_000

const states: Readonly<Record<Pressure, NodeState & { readonly event: readonly [well: string, ill: string] }>> = {
  MemoryPressure: {
    type: 'MemoryPressure',
    status: 'True',
    reason: 'KubeletHasInsufficientMemory',
    message: 'kubelet has insufficient memory available',
    event: ['NodeHasSufficientMemory', 'NodeHasInsufficientMemory'],
  },
  DiskPressure: {
    type: 'DiskPressure',
    status: 'True',
    reason: 'KubeletHasDiskPressure',
    message: 'kubelet has disk pressure',
    event: ['NodeHasNoDiskPressure', 'NodeHasDiskPressure'],
  },
  PIDPressure: {
    type: 'PIDPressure',
    status: 'True',
    reason: 'KubeletHasInsufficientPID',
    message: 'kubelet has insufficient PID available',
    event: ['NodeHasSufficientPID', 'NodeHasInsufficientPID'],
  },
}

export class NodePressure {
  readonly #options: NodePressureOptions
  #host: PressureHost | undefined
  #shown: ReadonlySet<Pressure> = new Set()
  #cancel: Cancel = () => undefined
  #stopped = false
  #waitingFor: { readonly uid: string; readonly untilMs: number } | undefined

  constructor(options: NodePressureOptions) {
    this.#options = options
  }

  /** Returns the conditions of a healthy node, overridden by the current pressure conditions. */
  conditions(): NodeState[] {
    return healthyStates.map((state) => {
      const pressure = state.type as Pressure
      if (!this.#shown.has(pressure)) return state
      const { type, status, reason, message } = states[pressure]
      return { type, status, reason, message }
    })
  }

  rejection(pod: Pod): PodFailure | undefined {
    return this.#options.manager.rejection(pod)
  }

  start(host: PressureHost): void {
    this.#host = host
    this.#schedule(0)
  }

  stop(): void {
    this.#stopped = true
    this.#cancel()
  }

  #schedule(ms: number): void {
    if (this.#stopped) return
    this.#cancel = this.#options.clock.timer(ms, () => {
      if (this.#stillWaits()) return this.#schedule(cleanupPollMs)
      this.#waitingFor = undefined
      void this.synchronize()
        .catch((error: unknown) =>
          this.#options.logger.warn(warning('Failed to check the node for resource pressure', retried), { error: messageOf(error) }),
        )
        .finally(() => this.#schedule(this.#waitingFor ? cleanupPollMs : this.#options.clock.roughly(intervalMs)))
    })
  }

  /** Runs one iteration of the eviction loop. */
  async synchronize(): Promise<void> {
    const { manager, clock, observe, candidates, reclaim, logger, onEviction } = this.#options
    const host = this.#host
    if (!host) return
    let observations = await observe()
    const { pressures, reclaim: short } = manager.observe(observations, clock.now())
    this.#updateConditions(pressures, host)
    if (short) {
      logger.warn(warning('The node is low on a resource', { sameAs: 'Kubernetes' }), { signal: short.signal })
      host.event('Warning', 'EvictionThresholdMet', `Attempting to reclaim ${short.resource}`)
      if (pressureOf(short.signal) === 'DiskPressure' && reclaim) {
        await reclaim(short.signal)
        observations = await observe()
      }
    }
    const pods = await candidates(short && pressureOf(short.signal))
    for (const { pod, message, graceSeconds, signal } of manager.evictions(pods, observations)) {
      const uid = pod.metadata.uid ?? ''
      logger.warn(warning('Evicting a pod', { sameAs: 'Kubernetes' }), { pod: `${pod.metadata.namespace}/${pod.metadata.name}`, message })
      host.evict(uid, { reason: 'Evicted', message, graceSeconds, disruption: message })
      onEviction?.(signal)
      this.#waitingFor = { uid, untilMs: clock.now() + cleanupMs }
    }
  }

  /** Returns whether the last evicted pod is still being cleaned up, which may relieve the pressure. */
  #stillWaits(): boolean {
    const waiting = this.#waitingFor
    return waiting !== undefined && this.#host?.isActive(waiting.uid) === true && this.#options.clock.now() < waiting.untilMs
  }

  #updateConditions(pressures: ReadonlySet<Pressure>, host: PressureHost): void {
    const before = this.#shown
    this.#shown = new Set(pressures)
    let changed = false
    for (const [pressure, { event }] of Object.entries(states)) {
      const is = pressures.has(pressure as Pressure)
      if (is === before.has(pressure as Pressure)) continue
      changed = true
      const reason = event[is ? 1 : 0] as string
      host.event('Normal', reason, `Node ${host.nodeName} status is now: ${reason}`)
    }
    if (changed) host.changed()
  }
}
