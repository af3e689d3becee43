import { goDuration } from '../../base/duration.js'
import { messageOf } from '../../base/errors.js'
import { keyOf } from '../../api/object.js'
import { sameJson } from '../../api/same-json.js'
import type { Container, Pod } from '../../api/types/core-v1.js'
import type { Lister } from '../../client/informer.js'
import { TimerQueue } from '../timer-queue.js'
import { currentAttempt, isActive, isTerminalPhase } from '../pods/containers.js'
import { shareOf } from '../pods/node-usage.js'
import {
  type ContainerStart,
  type ContainerStop,
  type PodActions,
  type PodView,
  type ProbeResults,
  computePodActions,
  planStop,
} from '../pods/plan.js'
import { RestartBackoff } from '../pods/restart-backoff.js'
import { withApiSource } from '../pods/source.js'
import { generatePodStatus, type PodFailure, type Waiting } from '../pods/status.js'
import { PodResizes } from '../resize/pod-resizes.js'
import { allocatedPod } from '../resize/resize.js'
import { RuntimeError } from '../runtime.js'
import { ignoredReferenceReason, withSimulationAdvice } from '../volumes/missing-reference.js'
import { attachLimitExceeded } from '../volumes/pod-resources.js'
import { environmentNeeds, volumeNeeds } from '../volumes/references.js'
import { checkDeadline } from './active-deadline.js'
import { admitPod, preemption } from './admission.js'
import { keepWaiting, knownStatus, restartsBefore, setApiPod } from './api-pod.js'
import { graceMsOf, type StopReason, stopMessages } from './container-stop.js'
import { resetBackoffs, showReplacedAsWaiting, withImageRestarts } from './image-change.js'
import type { PodWorkersOptions } from './options.js'
import { PodEvents, podText } from './pod-events.js'
import {
  claimsKey,
  recordStartFailure,
  isNewer,
  mountKey,
  networkKey,
  newRecord,
  type PodHost,
  type PodRecord,
  resizeKey,
  restartKey,
  sandboxKey,
  scheduleSync,
  unmountKey,
} from './pod-record.js'
import { StatusManager } from './status-manager.js'
import { hasImage, imageAppeared, mountRetry, noFailures, sandboxFailure, startFailed, waitingOf } from './start-failures.js'

/** Without a prober, the runtime supplies the probe results. */
const runtimeProbeResults: ProbeResults = {
  started: (container) => container.started ?? container.state === 'running',
  ready: (container) => container.ready ?? container.state === 'running',
  alive: () => true,
}

const sandboxRetryMs = 10_000
/** An earlier event has the details of these errors, so the Failed event has only the reason. */
const imageReasons: ReadonlySet<string> = new Set(['ErrImagePull', 'ErrImageNeverPull', 'InvalidImageName'])

/**
 * Syncs every pod of this process with its spec. An API change, a runtime event or a timer triggers a sync. Each sync computes the next
 * actions and starts them without waiting.
 *
 * A deleted pod's containers exit before the pod is removed from the API. A status is written only if it changed, and each pod has at most
 * one write in flight.
 */
export class PodWorkers {
  readonly #options: PodWorkersOptions
  readonly #events: PodEvents
  readonly #probes: ProbeResults
  readonly #statusManager: StatusManager
  readonly #records = new Map<string, PodRecord>()
  /** The UID of the latest pod for each "namespace/name". */
  readonly #names = new Map<string, string>()
  readonly #timers: TimerQueue<string>
  readonly #resizes: PodResizes
  readonly #dirty = new Set<string>()
  readonly #subscribers = new Set<(record: PodRecord) => void>()
  readonly #unsubscribe: () => void
  #scheduled = false
  #stopped = false

  constructor(options: PodWorkersOptions) {
    this.#options = options
    this.#events = new PodEvents(options.recorder, options.clock, options.eventAllowance)
    this.#probes = options.probes ?? runtimeProbeResults
    this.#statusManager = new StatusManager({
      ...options,
      onWritten: (record, pod) => this.#update(record, pod),
      wake: (uid) => this.wake(uid),
    })
    this.#timers = new TimerQueue(options.clock, (uid) => this.wake(uid))
    this.#unsubscribe = options.runtime.events((uid) => this.wake(uid))
    this.#resizes = new PodResizes({
      clock: options.clock,
      runtime: options.runtime,
      events: this.#events,
      wake: (uid) => this.wake(uid),
      operate: (record, run, failed, succeeded) => this.#operate(record, resizeKey, run, failed, succeeded),
      restart: (record, container) => this.#stopContainer(record, container, 'resized'),
    })
    options.runtime.notices?.((uid, notice) => {
      const record = this.#records.get(uid)
      if (record) this.#events.notice(record, notice)
    })
  }

  get(uid: string): PodRecord | undefined {
    return this.#records.get(uid)
  }

  find(namespace: string, name: string): PodRecord | undefined {
    return this.#records.get(this.#names.get(`${namespace}/${name}`) ?? '')
  }

  records(): IterableIterator<PodRecord> {
    return this.#records.values()
  }

  /** Calls `onSync` after each sync of a pod, including the one that removes its record. Returns a function that unsubscribes. */
  subscribe(onSync: (record: PodRecord) => void): () => void {
    this.#subscribers.add(onSync)
    return () => void this.#subscribers.delete(onSync)
  }

  /** Handles an added or updated pod on one of this process's nodes. */
  observed(pod: Pod, host: PodHost): void {
    const uid = pod.metadata.uid ?? ''
    const record = this.#records.get(uid)
    if (!record) {
      this.#add(newRecord(uid, host, withApiSource(pod), pod, false))
    } else {
      // Ignore a watch event that is older than the response to the kubelet's own write.
      if (record.apiPod && isNewer(record.apiPod, pod)) return
      const isOwnWrite = record.apiPod?.metadata.resourceVersion === pod.metadata.resourceVersion
      this.#update(record, pod)
      // The write's response already triggered a sync. The update above only shares the informer's copy of the object.
      if (isOwnWrite) return
    }
    this.wake(uid)
  }

  /** Takes every pod from a new list, even if it is older than the known one, because the store may have been restored. */
  relisted(pods: Lister<Pod>): void {
    for (const record of this.#records.values()) {
      const pod = pods.get(keyOf(record.pod))
      if (!pod || pod.metadata.uid !== record.apiPod?.metadata.uid) continue
      if (!record.deleteSent && sameJson(pod, record.apiPod)) continue
      record.deleteSent = false
      this.#update(record, pod)
      this.wake(record.uid)
    }
  }

  #update(record: PodRecord, pod: Pod): void {
    this.#resizes.noticed(record, pod)
    resetBackoffs(record, pod)
    setApiPod(record, pod)
  }

  #add(record: PodRecord): void {
    this.#records.set(record.uid, record)
    this.#names.set(keyOf(record.pod), record.uid)
  }

  /** Handles the removal of a pod from the API, or of its manifest. */
  deleted(uid: string): void {
    const record = this.#records.get(uid)
    if (!record) return
    record.gone = true
    this.wake(uid)
  }

  /** Adds a static pod, with its mirror pod if that exists. */
  addStatic(pod: Pod, host: PodHost, mirror: Pod | undefined): void {
    const uid = pod.metadata.uid ?? ''
    if (this.#records.has(uid)) return
    this.#add(newRecord(uid, host, pod, mirror, true))
    this.wake(uid)
  }

  setMirror(uid: string, mirror: Pod | undefined): void {
    const record = this.#records.get(uid)
    if (!record) return
    const { apiPod } = record
    if (mirror && apiPod && apiPod.metadata.uid === mirror.metadata.uid && isNewer(apiPod, mirror)) return
    record.apiPod = mirror
    this.wake(uid)
  }

  /** Removes the pods and containers of a node that this process no longer runs. It makes no API writes. */
  async dropHost(name: string): Promise<void> {
    // Remove all records before the first await, because the node may be added again in the meantime.
    await Promise.all([...this.#records.values()].filter(({ host }) => host.name === name).map((record) => this.#forget(record)))
  }

  /** Records a probe event for a container. */
  recordEvent(uid: string, container: string, reason: 'Unhealthy' | 'ProbeWarning', message: string): void {
    const record = this.#records.get(uid)
    if (record) this.#events.recordContainerEvent(container, record, reason, message)
  }

  /** Terminates a pod and immediately reports the reason in its status. The API object is not deleted. */
  evict(uid: string, podFailure: PodFailure): void {
    const record = this.#records.get(uid)
    if (!record || record.podFailure) return
    record.podFailure = podFailure
    this.#events.recordEvent(record, podFailure.reason, podFailure.message, true)
    this.wake(uid)
  }

  wake(uid: string): void {
    if (this.#stopped) return
    this.#dirty.add(uid)
    if (this.#scheduled) return
    this.#scheduled = true
    queueMicrotask(() => this.#drain())
  }

  /** Syncs all pods after a node-wide change, such as the network becoming ready. */
  wakeAll(): void {
    for (const uid of this.#records.keys()) this.wake(uid)
  }

  stop(): void {
    this.#stopped = true
    this.#unsubscribe()
    this.#timers.stop()
    this.#dirty.clear()
  }

  #drain(): void {
    this.#scheduled = false
    const uids = [...this.#dirty]
    this.#dirty.clear()
    for (const uid of uids) {
      const record = this.#records.get(uid)
      if (!record || this.#stopped) continue
      const sinceMs = this.#options.clock.monotonic()
      try {
        this.#syncPod(record)
        this.#options.observer?.synced(record, sinceMs)
        for (const onSync of this.#subscribers) onSync(record)
      } catch (error) {
        this.#options.logger.error('Failed to sync a pod', { pod: podText(record.pod), error: messageOf(error) })
        this.#timers.set(uid, this.#options.clock.now() + sandboxRetryMs)
      }
    }
  }

  #syncPod(record: PodRecord): void {
    const { runtime, clock } = this.#options
    const nowMs = clock.now()
    record.dueMs = Number.POSITIVE_INFINITY
    this.#adopt(record)
    const pod = allocatedPod(record.pod, record.resize)
    runtime.observed?.(pod)
    this.#options.probes?.observe(pod, runtime.pod(record.uid))
    const ended = isTerminalPhase(record.apiPod?.status?.phase) || (record.sandboxEnded && isTerminalPhase(record.status?.phase))
    if (!record.gone && !ended && !record.pod.metadata.deletionTimestamp) {
      if (!record.admitted) this.#admit(record)
      checkDeadline(record, this.#events, nowMs)
    }
    const ending = record.gone || ended || record.podFailure !== undefined || record.pod.metadata.deletionTimestamp !== undefined
    let waiting: ReadonlyMap<string, Waiting> = noFailures
    if (ending && record.busy?.size) runtime.cancelStarts?.(record.uid)
    if (ending) this.#stopContainers(record, planStop({ pod: record.pod, runtime: runtime.pod(record.uid) }).stop)
    else {
      scheduleSync(record, this.#resizes.step(record, nowMs))
      waiting = this.#applyActions(record, computePodActions(this.#view(record, nowMs)), nowMs)
    }

    const runs = runtime.pod(record.uid)?.containers.some(isActive) ?? false
    const idle = !record.busy?.size && !runs
    if (record.gone) {
      if (idle) void this.#forget(record)
      return
    }
    if (!(ended && !runtime.pod(record.uid))) this.#generateStatus(record, waiting, ending, nowMs)
    const { claims } = this.#options
    if (!runs && (ending || isTerminalPhase(record.status?.phase)) && claims?.holds(record.uid)) {
      if (idle) this.#retryUntilDone(record, claimsKey, 'FailedUnprepareDynamicResources', () => claims.unprepare(record.uid))
      // Do not report the termination until the claims are unprepared.
      record.status = undefined
      if (Number.isFinite(record.dueMs)) this.#timers.set(record.uid, record.dueMs)
      return
    }
    if (idle && isTerminalPhase((record.status ?? record.apiPod?.status)?.phase)) this.#release(record)
    if (record.unmounting) this.#unmount(record)
    this.#statusManager.report(record, idle && ending && !record.unmounting, nowMs)
    if (Number.isFinite(record.dueMs)) this.#timers.set(record.uid, record.dueMs)
  }

  #view(record: PodRecord, nowMs: number): PodView {
    const runtime = this.#options.runtime.pod(record.uid)
    return {
      pod: withImageRestarts(allocatedPod(record.pod, record.resize), record.replaced, runtime),
      runtime,
      probes: this.#probes,
      backoff: (record.backoff ??= new RestartBackoff(this.#options.restartMsMax)),
      restartsBefore: (container) =>
        Math.max(restartsBefore(record, container), this.#options.runtime.attemptsBefore?.(record.pod, container) ?? 0),
      nowMs,
    }
  }

  #adopt(record: PodRecord): void {
    if (record.adopted) return
    record.adopted = true
    this.#resizes.adopted(record)
    const { runtime } = this.#options
    const { host, apiPod } = record
    const hasStarted = (apiPod?.status?.containerStatuses ?? []).some(({ containerID }) => containerID)
    if (record.isStatic || !apiPod || host.rebooted || !hasStarted || runtime.pod(record.uid)) return
    if (runtime.adoptPod?.(record.pod, this.#sandboxOf(record))) {
      record.admitted = true
      host.usage.add(record.uid, shareOf(allocatedPod(record.pod, record.resize)))
    }
  }

  #admit(record: PodRecord): void {
    const { host, isStatic, uid } = record
    const { node, usage } = host
    const pod = allocatedPod(record.pod, record.resize)
    const share = shareOf(pod)
    const runs = this.#options.runtime.pod(uid)?.containers.some(isActive) ?? false
    const admission = node && admitPod({ pod, share, node, usage, isStatic, runs }, host, this.#records.values())
    const podFailure = admission?.podFailure ?? this.#options.admissionCheck?.(pod)
    if (podFailure) {
      record.podFailure = { ...podFailure, message: `Pod was rejected: ${podFailure.message}` }
      this.#events.recordEvent(record, podFailure.reason, podFailure.message, true)
      return
    }
    for (const leaving of admission?.leaving ?? []) this.evict(leaving, preemption)
    record.admitted = true
    usage.add(uid, share)
  }

  #applyActions(record: PodRecord, plan: PodActions, nowMs: number): ReadonlyMap<string, Waiting> {
    this.#stopContainers(record, plan.stop)
    const { forget } = plan
    // Wait for pending starts, because those containers would miss the restart.
    if (forget && !record.busy?.size)
      this.#retryUntilDone(record, restartKey, 'RemoveContainerError', async () => {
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

  /** Runs an operation that blocks the pod's progress, and retries it until it succeeds. */
  #retryUntilDone(record: PodRecord, key: string, reason: string, run: () => Promise<void>): void {
    const { clock, logger } = this.#options
    const failure = record.startFailures?.get(key)
    if (failure && failure.retryAtMs > clock.now()) return scheduleSync(record, failure.retryAtMs)
    const failed = (error: unknown) => {
      const message = messageOf(error)
      logger.warn('A pod cleanup step failed, will retry', { pod: podText(record.pod), reason, error: message })
      recordStartFailure(record, key, startFailed(failure, { reason, message }, clock.now()))
    }
    this.#operate(record, key, run, failed, () => void record.startFailures?.delete(key))
  }

  #sandboxOf({ host }: PodRecord) {
    const { podCIDR, podCIDRs } = host.node?.spec ?? {}
    return { hostIps: host.hostIps, podCidr: podCIDRs?.join(',') || podCIDR, nodeName: host.name }
  }

  #runSandbox(record: PodRecord, nowMs: number): void {
    const pod = allocatedPod(record.pod, record.resize)
    if (!pod.spec?.hostNetwork && !this.#networkReady(record, nowMs)) return
    if (!record.mounted && !this.#mount(record, nowMs)) return
    const failure = record.startFailures?.get(sandboxKey)
    if (failure && failure.retryAtMs > nowMs) return scheduleSync(record, failure.retryAtMs)
    const run = () => this.#options.runtime.runPod(pod, this.#sandboxOf(record))
    this.#operate(record, sandboxKey, run, (error) => {
      if (error instanceof RuntimeError && error.reason === attachLimitExceeded)
        return this.evict(record.uid, { reason: error.reason, message: `Pod was rejected: ${error.message}` })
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
    if (!references?.covers(pod) || !host.checksReferences || volumeNeeds(pod).length === 0) return true
    const failure = record.startFailures?.get(mountKey)
    if (failure && failure.retryAtMs > nowMs) {
      scheduleSync(record, failure.retryAtMs)
      return false
    }
    const failed = (error: unknown) => {
      const message = messageOf(error)
      recordStartFailure(record, mountKey, startFailed(failure, { reason: 'FailedMount', message }, clock.now(), mountRetry))
      this.#events.recordEvent(record, 'FailedMount', withSimulationAdvice(error))
    }
    this.#operate(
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
    const checks = references?.covers(record.pod) && record.host.checksReferences && environmentNeeds(container).length > 0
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
      if (reason !== 'PostStartHookError') recordEvent(`Error: ${imageReasons.has(reason) ? reason : withSimulationAdvice(error)}`)
    }
    this.#operate(record, name, start, failed, (report) => {
      record.startFailures?.delete(name)
      if (report?.eventsRecorded) return
      this.#events.recordContainerEvent(name, record, 'Pulled', `Container image "${container.image}" already present on machine`)
      this.#events.recordContainerEvent(name, record, 'Created', 'Container created')
      this.#events.recordContainerEvent(name, record, 'Started', 'Container started')
    })
  }

  /** Starts an asynchronous operation, unless one with the same key is in progress. */
  #operate<T>(
    record: PodRecord,
    key: string,
    run: () => Promise<T>,
    failed: (error: unknown) => void,
    succeeded?: (result: T) => void,
  ): void {
    const busy = (record.busy ??= new Set())
    if (busy.has(key)) return
    busy.add(key)
    const finish = () => {
      busy.delete(key)
      this.wake(record.uid)
    }
    const running = run()
    this.#options.observer?.begun(record, key, running)
    running.then(
      (result) => {
        succeeded?.(result)
        finish()
      },
      (error: unknown) => {
        failed(error)
        finish()
      },
    )
  }

  #stopContainers(record: PodRecord, stops: readonly ContainerStop[]): void {
    for (const { container, why } of stops) this.#stopContainer(record, container, why)
  }

  #stopContainer(record: PodRecord, container: Container, why: StopReason): void {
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

  #generateStatus(record: PodRecord, waiting: ReadonlyMap<string, Waiting>, ending: boolean, nowMs: number): void {
    const { devices, observer } = this.#options
    const old = knownStatus(record)
    const runtime = this.#options.runtime.pod(record.uid)
    const computed = generatePodStatus({
      pod: withImageRestarts(allocatedPod(record.pod, record.resize), record.replaced, runtime),
      resize: record.resize,
      old,
      runtime,
      probes: this.#probes,
      waiting,
      podFailure: record.podFailure,
      ending,
      hostIps: record.host.hostIps,
      devices: devices && ((container) => devices(record.pod, container)),
      nowMs,
    })
    observer?.computed(record, old, computed)
    record.status = computed
  }

  /** Frees a terminated pod's node resources. Its logs remain until it is deleted. */
  #release(record: PodRecord): void {
    if (record.sandboxEnded) return
    record.sandboxEnded = true
    this.#freeResources(record)
    record.unmounting = record.pod.spec?.volumes?.some((each) => each.persistentVolumeClaim ?? each.ephemeral ?? each.csi) ?? false
    if (record.unmounting) return
    void this.#options.runtime.endPod(record.uid).catch((error: unknown) => {
      this.#options.logger.warn('Failed to stop a pod sandbox', { pod: podText(record.pod), error: messageOf(error) })
    })
  }

  /** The pod stays in the API until this succeeds, because its deletion lets the control plane delete its volumes. */
  #unmount(record: PodRecord): void {
    this.#retryUntilDone(record, unmountKey, 'FailedUnMount', async () => {
      await this.#options.runtime.endPod(record.uid)
      record.unmounting = false
    })
  }

  /** Frees the pod's requests, which may unblock deferred resizes. */
  #freeResources({ host, uid }: PodRecord): void {
    host.usage.delete(uid)
    this.#resizes.freed(host)
  }

  async #forget(record: PodRecord): Promise<void> {
    this.#records.delete(record.uid)
    if (this.#names.get(keyOf(record.pod)) === record.uid) this.#names.delete(keyOf(record.pod))
    this.#timers.delete(record.uid)
    this.#options.writes.drop(record.uid)
    this.#resizes.forget(record)
    this.#freeResources(record)
    await this.#options.runtime.removePod(record.uid).catch((error: unknown) => {
      this.#options.logger.warn('Failed to remove a pod from the runtime', { pod: podText(record.pod), error: messageOf(error) })
    })
    this.#options.onForget?.(record)
  }
}
