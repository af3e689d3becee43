import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Container, Pod } from '../../api/types/core-v1.js'
import { currentAttempt, isActive, isTerminalPhase } from '../pods/containers.js'
import { shareOf } from '../pods/node-usage.js'
import { qosClassOf } from '../../api/pods/qos.js'
import type { Runtime } from '../runtime.js'
import type { PodEvents } from '../worker/pod-events.js'
import type { PodHost, PodRecord } from '../worker/pod-record.js'
import { changedResources, allocationInSpec, allocationInStatus, isSame, resizableContainers, wholePod } from './allocation.js'
import { checkResizeFit } from './fit.js'
import { allocatedPod, isOver, newResize, type Resize, resizeMessage } from './resize.js'
import { checkResizeSwap } from './swap.js'

/**
 * Resizes running pods in place (KEP-1287). It first allocates the resources or defers the resize. It then updates each container through
 * the runtime, or restarts it if its resizePolicy requires that. Other pods have no resize state.
 */
export interface PodResizesOptions {
  readonly clock: Clock
  readonly runtime: Runtime
  readonly events: PodEvents
  wake(uid: string): void
  /** Runs one resize operation at a time for a pod, and syncs the pod afterward. */
  operate(record: PodRecord, run: () => Promise<void>, failed: (error: unknown) => void, succeeded: () => void): void
  restart(record: PodRecord, container: Container): void
}

const retryMs = 10_000

export class PodResizes {
  readonly #options: PodResizesOptions
  /** Pods that wait for room on their nodes. */
  readonly #waiting = new Set<PodRecord>()

  constructor(options: PodResizesOptions) {
    this.#options = options
  }

  /** Starts a resize if `next` has different resources from `record.pod`. */
  noticed(record: PodRecord, next: Pod): void {
    const { pod, admitted, isStatic } = record
    if (record.resize || !admitted || isStatic || pod.metadata.generation === next.metadata.generation) return
    const given = allocationInSpec(pod)
    if (!isSame(allocationInSpec(next), given)) record.resize = newResize(given)
  }

  /** Resumes a resize from before a kubelet restart. */
  adopted(record: PodRecord): void {
    const given = record.isStatic || isTerminalPhase(record.pod.status?.phase) ? undefined : allocationInStatus(record.pod)
    if (given) record.resize = newResize(given)
  }

  /** Retries the node's deferred resizes in order of priority, after resources were freed. */
  freed(host: PodHost): void {
    if (this.#waiting.size === 0) return
    const rank = ({ pod }: PodRecord) => (pod.spec?.priority ?? 0) * 2 + (qosClassOf(pod) === 'Guaranteed' ? 1 : 0)
    const waiting = [...this.#waiting].filter((record) => record.host === host)
    for (const { uid } of waiting.sort((a, b) => rank(b) - rank(a))) this.#options.wake(uid)
  }

  forget(record: PodRecord): void {
    this.#waiting.delete(record)
  }

  /** Advances the pod's resize. Returns the time of the next retry, or Infinity. */
  step(record: PodRecord, nowMs: number): number {
    const { resize } = record
    if (!resize) return Number.POSITIVE_INFINITY
    this.#allocate(record, resize)
    this.#actuate(record, resize, nowMs)
    if (resize.progress && resize.restarting.size === 0 && isSame(resize.allocated, resize.actual)) {
      this.#recordEvent(record, 'ResizeCompleted', 'completed', resize.progress.generation)
      resize.progress = undefined
    }
    if (isOver(record.pod, resize) && resize.restarting.size === 0) record.resize = undefined
    return resize.retryAtMs > nowMs ? resize.retryAtMs : Number.POSITIVE_INFINITY
  }

  #allocate(record: PodRecord, resize: Resize): void {
    const { pod, host, uid } = record
    const wanted = allocationInSpec(pod)
    const generation = pod.metadata.generation ?? 0
    this.#waiting.delete(record)
    if (isSame(wanted, resize.allocated)) {
      resize.pending = undefined
      return
    }
    const current = allocatedPod(pod, resize)
    const share = shareOf(pod)
    const blocker =
      checkResizeSwap(pod, current, (version, container) => this.#options.runtime.usesSwap?.(version, container) ?? false) ??
      (host.node && checkResizeFit({ wanted: share, allocated: shareOf(current), node: host.node, usage: host.usage }))
    if (blocker) {
      const isNews = resize.pending?.message !== blocker.message || resize.pending.generation !== generation
      resize.pending = { ...blocker, generation }
      if (blocker.reason === 'Deferred') this.#waiting.add(record)
      if (isNews) this.#recordEvent(record, `Resize${blocker.reason}`, blocker.reason, generation, blocker.message)
      return
    }
    Object.assign(resize, { allocated: wanted, pending: undefined, progress: { generation }, retryAtMs: 0 })
    host.usage.delete(uid)
    host.usage.add(uid, share)
    this.#recordEvent(record, 'ResizeStarted', 'started', generation)
    this.freed(host)
  }

  #actuate(record: PodRecord, resize: Resize, nowMs: number): void {
    const { runtime, clock, operate, restart } = this.#options
    const running = runtime.pod(record.uid)
    const changed: Pick<Container, 'name' | 'resources'>[] = []
    for (const container of resizableContainers(allocatedPod(record.pod, resize))) {
      const { name, resources = {} } = container
      const names = changedResources(resources, resize.actual.get(name))
      const current = currentAttempt(running, name)
      // A container that is not running will start with the new resources.
      if (current?.state !== 'running') resize.actual.set(name, resources)
      if (current && resize.restarting.get(name) !== undefined && current.attempt !== resize.restarting.get(name)) {
        resize.restarting.delete(name)
        resize.shown = undefined
      }
      if (names.length === 0 || current?.state !== 'running') continue
      if (
        container.resizePolicy?.some(
          (policy) => policy.restartPolicy === 'RestartContainer' && names.some((each) => each === policy.resourceName),
        )
      ) {
        if (resize.restarting.has(name)) continue
        resize.restarting.set(name, current.attempt)
        resize.shown = undefined
        restart(record, container)
      } else changed.push(container)
    }
    const whole = resize.allocated.get(wholePod) ?? {}
    if (changedResources(whole, resize.actual.get(wholePod)).length > 0) {
      if (running?.containers.some(isActive)) changed.push({ name: wholePod, resources: whole })
      else resize.actual.set(wholePod, whole)
    }
    if (changed.length === 0 || resize.retryAtMs > nowMs) return
    const pod = allocatedPod(record.pod, resize)
    operate(
      record,
      async () => runtime.resizePod?.(pod, new Map(resize.actual)),
      (error) => {
        const { generation = 0, error: known } = resize.progress ?? {}
        resize.progress = { generation, error: messageOf(error) }
        resize.retryAtMs = clock.now() + retryMs
        if (known !== messageOf(error)) this.#recordEvent(record, 'ResizeError', 'error', generation, messageOf(error))
      },
      () => {
        for (const { name, resources = {} } of changed) resize.actual.set(name, resources)
      },
    )
  }

  #recordEvent(record: PodRecord, reason: string, what: string, generation: number, error?: string): void {
    this.#options.events.recordEvent(record, reason, resizeMessage(what, record.pod, generation, error), error !== undefined)
  }
}
