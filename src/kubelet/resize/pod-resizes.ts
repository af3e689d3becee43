import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Container, Pod } from '../../api/types/core-v1.js'
import { currentAttempt, isTerminalPhase } from '../pods/containers.js'
import { hasSchedulerEvaluation } from '../pods/conditions.js'
import { shareOf } from '../pods/node-usage.js'
import { qosClassOf } from '../../api/pods/qos.js'
import type { Runtime, RuntimePod } from '../runtime.js'
import type { PodEvents } from '../worker/pod-events.js'
import type { PodHost, PodRecord } from '../worker/pod-record.js'
import { changedResources, allocationInSpec, allocationInStatus, isSame, resizableContainers } from './allocation.js'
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
    const waiting = [...this.#waiting].filter((record) => record.host === host)
    for (const { uid, resize } of waiting.sort((a, b) => retryOrder(a.pod, b.pod))) {
      if (resize) resize.isEvaluationOutdated = true
      this.#options.wake(uid)
    }
  }

  forget(record: PodRecord): void {
    this.#waiting.delete(record)
  }

  /** Advances the pod's resize. Returns the time of the next retry, or Infinity. */
  step(record: PodRecord, nowMs: number): number {
    const { resize } = record
    if (!resize) return Number.POSITIVE_INFINITY
    this.#allocate(record, resize)
    if (!hasSchedulerEvaluation(record.pod.status)) resize.isEvaluationOutdated = false
    this.#actuate(record, resize, nowMs)
    if (resize.progress && !resize.isPodOutdated && resize.restarting.size === 0 && isSame(resize.allocated, resize.actual)) {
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
      if (resize.pending && resize.pending.generation !== generation) resize.isEvaluationOutdated = true
      resize.pending = { ...blocker, generation }
      if (blocker.reason === 'Deferred') this.#waiting.add(record)
      if (isNews) this.#recordEvent(record, `Resize${blocker.reason}`, blocker.reason, generation, blocker.message)
      return
    }
    Object.assign(resize, { allocated: wanted, pending: undefined, retryAtMs: 0 })
    host.usage.delete(uid)
    host.usage.add(uid, share)
    if (resize.progress || this.#changesRunningParts(record, resize)) {
      resize.progress = { generation }
      this.#recordEvent(record, 'ResizeStarted', 'started', generation)
    }
    this.freed(host)
  }

  /** Returns false if the resize affects only containers that are not running, which clients do not see as a resize in progress. */
  #changesRunningParts({ pod, uid }: PodRecord, { allocated, actual }: Resize): boolean {
    const running = this.#options.runtime.pod(uid)
    const isRunning = (key: string): boolean =>
      isContainer(pod, key) ? currentAttempt(running, key)?.state === 'running' : hasSandbox(running)
    return [...allocated].some(([key, resources]) => changedResources(resources, actual.get(key)).length > 0 && isRunning(key))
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
      if (current?.state !== 'running') {
        resize.actual.set(name, resources)
        if (names.length > 0) resize.isPodOutdated = true
      }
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
    for (const [name, resources] of resize.allocated) {
      if (isContainer(record.pod, name) || changedResources(resources, resize.actual.get(name)).length === 0) continue
      if (hasSandbox(running)) changed.push({ name, resources })
      else resize.actual.set(name, resources)
    }
    if (!hasSandbox(running) || !runtime.resizePod) resize.isPodOutdated = false
    if ((changed.length === 0 && !resize.isPodOutdated) || resize.retryAtMs > nowMs) return
    const pod = allocatedPod(record.pod, resize)
    const { allocated } = resize
    operate(
      record,
      async () => runtime.resizePod?.(pod, new Map(resize.actual)),
      (error) => {
        const { generation = pod.metadata.generation ?? 0, error: known } = resize.progress ?? {}
        resize.progress = { generation, error: messageOf(error) }
        resize.retryAtMs = clock.now() + retryMs
        if (known !== messageOf(error)) this.#recordEvent(record, 'ResizeError', 'error', generation, messageOf(error))
      },
      () => {
        if (resize.allocated === allocated) resize.isPodOutdated = false
        for (const { name, resources = {} } of changed) resize.actual.set(name, resources)
      },
    )
  }

  #recordEvent(record: PodRecord, reason: string, what: string, generation: number, error?: string): void {
    this.#options.events.recordEvent(record, reason, resizeMessage(what, record.pod, generation, error), error !== undefined)
  }
}

function isContainer(pod: Pod, key: string): boolean {
  return resizableContainers(pod).some(({ name }) => name === key)
}

function hasSandbox(pod: RuntimePod | undefined): boolean {
  return pod !== undefined && !pod.sandboxLost
}

/** Among pods of equal priority, one that can preempt comes first, because kube-scheduler may have made the room for it. */
function retryOrder(a: Pod, b: Pod): number {
  const by = (value: (pod: Pod) => number | boolean): number => Number(value(b)) - Number(value(a))
  return (
    by(({ spec }) => spec?.priority ?? 0) ||
    by(({ spec }) => spec?.preemptionPolicy !== 'Never') ||
    by((pod) => qosClassOf(pod) === 'Guaranteed')
  )
}
