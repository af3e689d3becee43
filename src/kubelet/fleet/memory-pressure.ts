/** Passes the scripted memory usage of a simulated node's pods to the kubelet's eviction loop. Other pods neither count nor are evicted. */
import { quantityValue } from '../../api/quantity.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import type { Logger } from '../../base/logger.js'
import { kubeletFields } from '../configuration/kubelet-fields.js'
import { type Candidate, EvictionManager } from '../eviction/eviction-manager.js'
import { NodePressure } from '../eviction/node-pressure.js'
import { type Observations, type Signal, type Observation, thresholdsOf } from '../eviction/signals.js'
import { thresholdBytes } from '../nodes/allocatable.js'
import type { NodeState } from '../nodes/node-object.js'
import type { NodeStatusManager } from '../nodes/node-status-manager.js'
import { scriptsMemory } from '../runtimes/sim/script.js'
import type { SimRuntime } from '../runtimes/sim/sim-runtime.js'
import type { PodWorkers } from '../worker/pod-workers.js'

export interface MemoryPressureOptions {
  readonly clock: Clock
  readonly logger: Logger
  readonly runtime: SimRuntime
  readonly workers: PodWorkers
  readonly keeper: NodeStatusManager
}

const noOtherUse = { diskBytes: 0, inodes: 0, written: { bytes: 0, inodes: 0 }, processes: 0, volumes: [] }

export class MemoryPressure {
  /** The hard eviction threshold for memory.available. */
  readonly threshold: string
  readonly #name: string
  readonly #options: MemoryPressureOptions
  readonly #loop: NodePressure
  #isStarted = false

  constructor(name: string, threshold: string, options: MemoryPressureOptions) {
    this.threshold = threshold
    this.#name = name
    this.#options = options
    const thresholds = thresholdsOf({
      evictionHard: { 'memory.available': threshold },
      evictionSoft: {},
      evictionSoftGracePeriod: {},
      evictionMinimumReclaim: {},
      enforceNodeAllocatable: ['pods'],
    })
    const transitionMs = parseDurationMs(kubeletFields.evictionPressureTransitionPeriod.default) ?? 0
    this.#loop = new NodePressure({
      clock: options.clock,
      logger: options.logger,
      manager: new EvictionManager({ thresholds, transitionMs, graceSecondsMax: 0, limitsLocalStorage: false }),
      observe: async () => this.#observe(),
      candidates: async () => this.#scriptedPods(),
    })
    for (const { pod } of options.workers.recordsOn(name)) this.observed(pod)
  }

  /** This function keeps its identity, so that an unchanged description of the node compares as equal. */
  readonly conditions = (): NodeState[] => this.#loop.conditions()

  /** Starts the loop with the node's first pod that scripts its memory. Until then, the node needs no timer. */
  observed(pod: Pod): void {
    if (this.#isStarted || !scriptsMemory(pod)) return
    this.#isStarted = true
    const { runtime, workers, keeper } = this.#options
    this.#loop.start({
      nodeName: this.#name,
      evict: (uid, failure) => workers.evict(uid, failure),
      isActive: (uid) => runtime.scriptedMemory(uid).length > 0,
      changed: () => keeper.stateChanged(this.#name),
      event: (...event) => {
        const record = keeper.get(this.#name)
        if (record) keeper.event(record, ...event)
      },
    })
  }

  stop(): void {
    this.#loop.stop()
  }

  #scriptedPods(): Candidate[] {
    const { runtime, workers } = this.#options
    return [...workers.recordsOn(this.#name)].flatMap(({ uid, pod, podFailure, gone }) => {
      const containers = podFailure || gone ? [] : runtime.scriptedMemory(uid).map((use) => ({ ...use, diskBytes: 0 }))
      const memoryBytes = containers.reduce((sum, use) => sum + use.memoryBytes, 0)
      return containers.length > 0 ? { pod, use: { ...noOtherUse, memoryBytes, containers } } : []
    })
  }

  #observe(): Observations {
    const description = this.#options.keeper.get(this.#name)?.description
    if (!description) return new Map()
    const used = this.#scriptedPods().reduce((sum, { use }) => sum + (use?.memoryBytes ?? 0), 0)
    const capacity = quantityValue(description.capacity.memory)
    const allocatable = quantityValue(description.allocatable?.memory ?? description.capacity.memory)
    // The limit of the pods' cgroup leaves out the reservations, but not the threshold.
    const ofPods = allocatable + thresholdBytes(this.threshold, capacity)
    const observation = (total: number): Observation => ({ capacity: total, available: Math.max(0, total - used) })
    return new Map<Signal, Observation>([
      ['memory.available', observation(capacity)],
      ['allocatableMemory.available', observation(ofPods)],
    ])
  }
}
