import type { Pod } from '../../api/types/core-v1.js'
import { isCritical } from '../pods/critical.js'
import type { PodFailure } from '../pods/status.js'
import { qosClassOf } from '../../api/pods/qos.js'
import { isTolerated } from '../../api/selectors/node.js'
import { localStorageViolation, type StorageLimit } from './local-storage.js'
import { evictionMessage } from './messages.js'
import { type Candidate, type PodUse, ranked } from './ranking.js'
import { isMet, type Observations, type Pressure, pressureOf, resourceOf, type Signal, type Threshold } from './signals.js'

/**
 * Makes the decisions of node-pressure eviction, without any I/O. A pressure condition lasts for the transition period, so that it does not
 * flap. A soft threshold evicts only after its grace period. Node pressure evicts one pod at a time.
 */
export interface EvictionManagerOptions {
  readonly thresholds: readonly Threshold[]
  /** The evictionPressureTransitionPeriod setting. */
  readonly transitionMs: number
  /** The evictionMaxPodGracePeriod setting in seconds, which applies to soft evictions. */
  readonly graceSecondsMax: number
  /** Whether images have a dedicated file system. Defaults to false. */
  readonly imagesApart?: boolean
  /** The localStorageCapacityIsolation setting. Defaults to true. */
  readonly limitsLocalStorage?: boolean
}

export interface Decision {
  readonly pressures: ReadonlySet<Pressure>
  /** The resource to reclaim at the node level before any pod is evicted. */
  readonly reclaim: { readonly signal: Signal; readonly resource: string } | undefined
  readonly evict: readonly Eviction[]
}

export interface Eviction {
  readonly pod: Pod
  readonly message: string
  readonly graceSeconds: number
  /** The signal or exceeded limit, which labels the eviction metric. */
  readonly signal: Signal | StorageLimit
}

/** Hard evictions ignore the pod's grace period. */
const hardGraceSeconds = 1

export class EvictionManager {
  readonly #options: EvictionManagerOptions
  readonly #firstSeen = new Map<Threshold, number>()
  readonly #lastSeen = new Map<Pressure, number>()
  #pressures: ReadonlySet<Pressure> = new Set()
  #met: readonly Threshold[] = []
  #due: readonly Threshold[] = []

  constructor(options: EvictionManagerOptions) {
    this.#options = options
  }

  get pressures(): ReadonlySet<Pressure> {
    return this.#pressures
  }

  /** Records an observation. If the result has `reclaim`, the caller should reclaim, observe again and then call `evictions`. */
  observe(observations: Observations, nowMs: number): Pick<Decision, 'pressures' | 'reclaim'> {
    const { thresholds, transitionMs } = this.#options
    const met = new Set(thresholds.filter((threshold) => isMet(threshold, observations, false)))
    // A threshold stays met until its minimum reclaim is also free.
    for (const threshold of this.#met) if (isMet(threshold, observations, true)) met.add(threshold)
    for (const threshold of this.#firstSeen.keys()) if (!met.has(threshold)) this.#firstSeen.delete(threshold)
    for (const threshold of met) if (!this.#firstSeen.has(threshold)) this.#firstSeen.set(threshold, nowMs)
    this.#met = [...met]
    this.#due = this.#met.filter((threshold) => nowMs - (this.#firstSeen.get(threshold) ?? nowMs) >= threshold.graceMs).sort(byUrgency)
    // The condition does not wait for the grace period of a soft threshold.
    for (const { signal } of this.#met) this.#lastSeen.set(pressureOf(signal), nowMs)
    this.#pressures = new Set(
      [...this.#lastSeen].filter(([, at]) => nowMs - at < transitionMs || at === nowMs).map(([pressure]) => pressure),
    )
    const [first] = this.#due
    return {
      pressures: this.#pressures,
      reclaim: first ? { signal: first.signal, resource: resourceOf(first.signal) } : undefined,
    }
  }

  /** Returns all pods that exceed a local storage limit, or else the top-ranked pod if a threshold is met. */
  evictions(pods: readonly Candidate[], observations: Observations): Eviction[] {
    const overLimit = pods.flatMap(({ pod, use }) => {
      const violation = use && !isCritical(pod) ? localStorageViolation(pod, use) : undefined
      return violation ? [{ pod, ...violation, graceSeconds: hardGraceSeconds }] : []
    })
    if (overLimit.length > 0 && this.#options.limitsLocalStorage !== false) return overLimit
    const threshold = this.#due.find((candidate) => isMet(candidate, observations, true))
    if (!threshold) return []
    const first = ranked(pods, threshold.signal, this.#options.imagesApart).find(({ pod }) => !isCritical(pod))
    if (!first) return []
    const { pod, use } = first
    const graceSeconds = threshold.isSoft ? this.#options.graceSecondsMax : hardGraceSeconds
    return [{ pod, message: evictionMessage(pod, use, threshold, observations), graceSeconds, signal: threshold.signal }]
  }

  /** Returns the reason to reject a noncritical pod. Memory pressure rejects BestEffort pods, and other pressure rejects all. */
  rejection(pod: Pod): PodFailure | undefined {
    return pressureRejection(pod, this.#pressures)
  }
}

/** Returns the reason why a node with these conditions rejects a pod, if it does. */
export function pressureRejection(pod: Pod, pressures: ReadonlySet<string>): PodFailure | undefined {
  if (pressures.size === 0 || isCritical(pod)) return undefined
  if (pressures.size === 1 && pressures.has('MemoryPressure')) {
    if (qosClassOf(pod) !== 'BestEffort') return undefined
    const taint = { key: 'node.kubernetes.io/memory-pressure', effect: 'NoSchedule' as const }
    if (isTolerated(pod.spec?.tolerations, taint)) return undefined
  }
  return { reason: 'Evicted', message: `The node had condition: [${[...pressures].join(' ')}]. ` }
}

/** Sorts memory thresholds first, because memory exhaustion takes down the node. The stable sort keeps hard thresholds before soft ones. */
function byUrgency(a: Threshold, b: Threshold): number {
  const isMemory = ({ signal }: Threshold) => (pressureOf(signal) === 'MemoryPressure' ? 0 : 1)
  return isMemory(a) - isMemory(b)
}

export type { Candidate, PodUse }
