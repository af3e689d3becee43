import { goDuration } from '../../base/duration.js'
import { messageOf } from '../../base/errors.js'
import type { Container } from '../../api/types/core-v1.js'
import { currentAttempt } from '../pods/containers.js'
import type { ContainerStart, ContainerStop, PodActions } from '../pods/plan.js'
import type { PodFailure, Waiting } from '../pods/status.js'
import { allocatedPod } from '../resize/resize.js'
import { RuntimeError, type SandboxOptions } from '../runtime.js'
import { ignoredReferenceReason, withSimulationAdvice } from '../volumes/missing-reference.js'
import { attachLimitExceeded } from '../volumes/pod-resources.js'
import { keepWaiting, knownStatus } from './api-pod.js'
import { graceMsOf, type StopReason, stopMessages } from './container-stop.js'
import { showReplacedAsWaiting } from './image-change.js'
import type { PodWorkersOptions } from './options.js'
import { PodEvents, podText } from './pod-events.js'
import { recordStartFailure, mountKey, networkKey, type PodRecord, restartKey, sandboxKey, scheduleSync } from './pod-record.js'
import { hasImage, imageAppeared, mountRetry, sandboxFailure, startFailed, waitingOf } from './start-failures.js'

import type { PodOperations } from './pod-operations.js'

/** An earlier event has the details of these errors, so the Failed event has only the reason. */
const imageReasons: ReadonlySet<string> = new Set(['ErrImagePull', 'ErrImageNeverPull', 'InvalidImageName'])

/** Returns what a runtime needs to know about a pod's node to create its sandbox. */
function sandboxOf({ host }: PodRecord): SandboxOptions {
  const { podCIDR, podCIDRs } = host.node?.spec ?? {}
  return { hostIps: host.hostIps, podCidr: podCIDRs?.join(',') || podCIDR, nodeName: host.name }
}

/** Carries out a pod's plan in the runtime, and records the events and the back-off of each failure. */
export class PodExecutor {
  readonly #options: PodWorkersOptions
  readonly #events: PodEvents
  readonly #operations: PodOperations
  readonly #evict: (uid: string, failure: PodFailure) => void

  constructor(options: PodWorkersOptions, events: PodEvents, operations: PodOperations, evict: (uid: string, failure: PodFailure) => void) {
    this.#options = options
    this.#events = events
    this.#operations = operations
    this.#evict = evict
  }

  /** Starts the planned actions. Returns the reason why each container that cannot start yet is waiting. */
  apply(record: PodRecord, plan: PodActions, nowMs: number): ReadonlyMap<string, Waiting> {
    this.stopContainers(record, plan.stop)
    const { forget } = plan
    // Wait for pending starts, because those containers would miss the restart.
    if (forget && !record.busy?.size)
      this.#operations.retryUntilDone(record, restartKey, 'RemoveContainerError', async () => {
        await this.#options.runtime.forgetContainers(record.uid, forget)
        record.stopping = undefined
      })
    if (plan.sandbox) this.#runSandbox(record, nowMs)
    const waiting = new Map<string, Waiting>()
    for (const { container, delayMs, untilMs } of plan.backingOff) {
      scheduleSync(record, untilMs)
      const message = `back-off ${goDuration(Math.round(delayMs / 1000) * 1000)} restarting failed container=${container} pod=${podText(record.pod)}`
      waiting.set(container, { reason: 'CrashLoopBackOff', message })
      if (
        knownStatus(record).containerStatuses?.some(
          ({ name, state }) => name === container && state?.waiting?.reason === 'CrashLoopBackOff',
        )
      )
        continue
      this.#events.recordContainerEvent(
        container,
        record,
        'BackOff',
        `Back-off restarting failed container ${container} in pod ${podText(record.pod)}`,
      )
    }
    for (const start of plan.start) {
      const { name, image } = start.container
      const failure = record.startFailures?.get(name)
      if (failure && failure.retryAtMs > nowMs && !imageAppeared(failure, start.container, () => this.#options.runtime.images())) {
        const { state, atMs } = waitingOf(failure, start.container, nowMs)
        waiting.set(name, state)
        scheduleSync(record, atMs)
        if (state.reason === 'ImagePullBackOff' && !failure.eventsRecorded) {
          failure.eventsRecorded = true
          this.#events.recordContainerEvent(name, record, 'BackOff', `Back-off pulling image "${image}"`, false)
          this.#events.recordContainerEvent(name, record, 'Failed', 'Error: ImagePullBackOff')
        }
      } else this.#startContainer(record, start, nowMs)
    }
    keepWaiting(record, this.#options.runtime.pod(record.uid), waiting)
    showReplacedAsWaiting(record, this.#options.runtime.pod(record.uid), waiting)
    return waiting
  }

  #runSandbox(record: PodRecord, nowMs: number): void {
    const pod = allocatedPod(record.pod, record.resize)
    if (!pod.spec?.hostNetwork && !this.#networkReady(record, nowMs)) return
    if (this.#options.areVolumesReady?.(pod) === false) return
    if (!record.mounted && !this.#mount(record, nowMs)) return
    const failure = record.startFailures?.get(sandboxKey)
    if (failure && failure.retryAtMs > nowMs) return scheduleSync(record, failure.retryAtMs)
    const run = () => this.#options.runtime.runPod(pod, sandboxOf(record))
    this.#operations.start(record, sandboxKey, run, (error) => {
      if (error instanceof RuntimeError && error.reason === attachLimitExceeded)
        return this.#evict(record.uid, { reason: error.reason, message: `Pod was rejected: ${error.message}` })
      const { reason, message, retry, needsEvent } = sandboxFailure(error)
      recordStartFailure(record, sandboxKey, startFailed(failure, { reason, message }, this.#options.clock.now(), retry))
      if (needsEvent) this.#events.recordEvent(record, reason, message)
    })
  }

  #networkReady(record: PodRecord, nowMs: number): boolean {
    if (!record.host.networkReady) return false
    const problem = this.#options.runtime.health?.().network
    if (problem === undefined) return true
    const failure = record.startFailures?.get(networkKey)
    if (!failure || failure.retryAtMs <= nowMs) {
      recordStartFailure(record, networkKey, startFailed(failure, { reason: 'NetworkNotReady', message: problem }, nowMs))
      this.#events.recordEvent(record, 'NetworkNotReady', `network is not ready: ${problem}`)
    }
    scheduleSync(record, record.startFailures?.get(networkKey)?.retryAtMs ?? nowMs)
    return false
  }

  /** Returns true if the pod's volumes need no check. Otherwise it starts or schedules the check. */
  #mount(record: PodRecord, nowMs: number): boolean {
    const { references, clock } = this.#options
    const { pod, host } = record
    if (!host.checksReferences || !references?.checksVolumes(pod)) return true
    const failure = record.startFailures?.get(mountKey)
    if (failure && failure.retryAtMs > nowMs) {
      scheduleSync(record, failure.retryAtMs)
      return false
    }
    const failed = (error: unknown) => {
      const message = messageOf(error)
      recordStartFailure(record, mountKey, startFailed(failure, { reason: 'FailedMount', message }, clock.now(), mountRetry))
      this.#events.recordEvent(record, 'FailedMount', withSimulationAdvice(error, pod))
    }
    this.#operations.start(
      record,
      mountKey,
      () => references.mount(pod, (message) => this.#events.recordEvent(record, ignoredReferenceReason, message, true)),
      failed,
      () => {
        record.mounted = true
      },
    )
    return false
  }

  #startContainer(record: PodRecord, { container, attempt, after }: ContainerStart, nowMs: number): void {
    const { runtime, clock, references } = this.#options
    const { name } = container
    if (record.busy?.has(name)) return
    if (after !== undefined) record.backoff?.restarted(name, after, nowMs)
    record.stopping?.delete(name)
    const checks = record.host.checksReferences && references?.checksEnvironment(record.pod, container)
    const run = () => runtime.startContainer(allocatedPod(record.pod, record.resize), container, attempt)
    const ignored = (message: string) => this.#events.recordContainerEvent(name, record, ignoredReferenceReason, message, true)
    const start = references && checks ? () => references.environment(record.pod, container, ignored).then(run) : run
    const failed = (error: unknown) => {
      if (error instanceof RuntimeError && error.reason === 'StartCanceled') return
      const reason = error instanceof RuntimeError ? error.reason : 'CreateContainerError'
      const before = record.startFailures?.get(name)
      const hadImage = reason === 'ErrImagePull' && hasImage(runtime.images(), container.image ?? '')
      recordStartFailure(record, name, startFailed(before, { reason, message: messageOf(error), hadImage }, clock.now()))
      const recordEvent = (message: string) => this.#events.recordContainerEvent(name, record, 'Failed', message)
      if (reason === 'ErrImagePull') recordEvent(`Failed to pull image "${container.image}": ${messageOf(error)}`)
      // A hook's output may contain secrets, so it appears only in the container status.
      if (reason !== 'PostStartHookError')
        recordEvent(`Error: ${imageReasons.has(reason) ? reason : withSimulationAdvice(error, record.pod)}`)
    }
    this.#operations.start(record, name, start, failed, (report) => {
      record.startFailures?.delete(name)
      if (report?.eventsRecorded) return
      this.#events.recordContainerEvent(name, record, 'Pulled', `Container image "${container.image}" already present on machine`)
      this.#events.recordContainerEvent(name, record, 'Created', 'Container created')
      const note = runtime.pod(record.uid)?.simulated ? ' (simulated, runs no code)' : ''
      this.#events.recordContainerEvent(name, record, 'Started', `Container started${note}`)
    })
  }

  stopContainers(record: PodRecord, stops: readonly ContainerStop[]): void {
    for (const { container, why } of stops) this.stopContainer(record, container, why)
  }

  stopContainer(record: PodRecord, container: Container, why: StopReason): void {
    const { name } = container
    // A runtime ignores the stop of a container that it is still starting. The pod is synced again when the start ends.
    if (record.busy?.has(name) && currentAttempt(this.#options.runtime.pod(record.uid), name)?.state === 'created') return
    if (why === 'image-changed') (record.replaced ??= new Map()).set(name, currentAttempt(this.#options.runtime.pod(record.uid), name)?.id)
    const graceMs = graceMsOf(record, container, why)
    const previousGraceMs = record.stopping?.get(name)
    if (previousGraceMs !== undefined && previousGraceMs <= graceMs) return
    ;(record.stopping ??= new Map()).set(name, graceMs)
    if (previousGraceMs === undefined) this.#events.recordContainerEvent(name, record, 'Killing', stopMessages[why](name))
    this.#options.runtime.stopContainer(record.uid, name, graceMs)
  }
}
