import { messageOf } from '../../base/errors.js'
import { retried, warning } from '../../base/warning.js'
import { keyOf } from '../../api/object.js'
import { isMirrorPod } from '../../api/pods/pod-state.js'
import { sameJson } from '../../api/same-json.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { Lister } from '../../client/informer.js'
import { TimerQueue } from '../timer-queue.js'
import { hasContainers, isStillTrue } from '../pods/adoption.js'
import { isActive, isTerminalPhase } from '../pods/containers.js'
import { shareOf } from '../pods/node-usage.js'
import { type PodView, type ProbeResults, computePodActions, planStop } from '../pods/plan.js'
import { RestartBackoff } from '../pods/restart-backoff.js'
import { withApiSource } from '../pods/source.js'
import { generatePodStatus, type PodFailure, type Waiting } from '../pods/status.js'
import { PodResizes } from '../resize/pod-resizes.js'
import { allocatedPod } from '../resize/resize.js'
import { checkDeadline } from './active-deadline.js'
import { admitPod, preemption } from './admission.js'
import { knownStatus, restartsBefore, setApiPod } from './api-pod.js'
import { withPendingHooks } from './pending-hooks.js'
import { replacingUntilMs, resetBackoffs, withImageRestarts } from './image-change.js'
import type { PodWorkersOptions } from './options.js'
import { PodEvents, podText } from './pod-events.js'
import { PodExecutor } from './pod-executor.js'
import { PodOperations } from './pod-operations.js'
import { claimsKey, isNewer, newRecord, type PodHost, type PodRecord, resizeKey, scheduleSync, unmountKey } from './pod-record.js'
import { StatusManager } from './status-manager.js'
import { noFailures } from './start-failures.js'

/** Without a prober, the runtime supplies the probe results. */
const runtimeProbeResults: ProbeResults = {
  started: (container) => container.started ?? container.state === 'running',
  ready: (container) => container.ready ?? container.state === 'running',
  alive: () => true,
}

const syncRetryMs = 10_000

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
  readonly #operations: PodOperations
  readonly #executor: PodExecutor
  readonly #records = new Map<string, PodRecord>()
  readonly #recordsByHost = new Map<string, Set<PodRecord>>()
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
    this.#events = new PodEvents(options)
    this.#probes = options.probes ?? runtimeProbeResults
    this.#operations = new PodOperations(options, (uid) => this.wake(uid))
    this.#executor = new PodExecutor(options, this.#events, this.#operations, (uid, failure) => this.evict(uid, failure))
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
      operate: (record, run, failed, succeeded) => this.#operations.start(record, resizeKey, run, failed, succeeded),
      restart: (record, container) => this.#executor.stopContainer(record, container, 'resized'),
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

  /** Returns the records of one node's pods. */
  recordsOn(host: string): Iterable<PodRecord> {
    return this.#recordsByHost.get(host) ?? []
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
    if (record.resize) record.keepsStatus = false
    resetBackoffs(record, pod)
    setApiPod(record, pod)
  }

  #add(record: PodRecord): void {
    const { name } = record.host
    this.#records.set(record.uid, record)
    this.#recordsByHost.set(name, (this.#recordsByHost.get(name) ?? new Set<PodRecord>()).add(record))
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
    const records = [...this.recordsOn(name)]
    this.#recordsByHost.delete(name)
    // Remove all records before the first await, because the node may be added again in the meantime.
    await Promise.all(records.map((record) => this.#forget(record)))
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
    this.#events.stop()
    this.#dirty.clear()
  }

  #drain(): void {
    this.#scheduled = false
    // The pods that already run take their resources and addresses before any new pod does.
    const uids = new Set([...[...this.#dirty].filter((uid) => this.#awaitsAdoption(uid)), ...this.#dirty])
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
        this.#timers.set(uid, this.#options.clock.now() + syncRetryMs)
      }
    }
  }

  #awaitsAdoption(uid: string): boolean {
    const record = this.#records.get(uid)
    return record?.adopted === false && hasContainers(record.apiPod?.status)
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
    if (ending) this.#executor.stopContainers(record, planStop({ pod: record.pod, runtime: runtime.pod(record.uid) }).stop)
    else {
      scheduleSync(record, this.#resizes.step(record, nowMs))
      waiting = this.#executor.apply(record, computePodActions(this.#view(record, nowMs)), nowMs)
    }

    const runs = runtime.pod(record.uid)?.containers.some(isActive) ?? false
    const idle = !record.busy?.size && !runs
    if (record.gone) {
      if (idle) void this.#forget(record)
      return
    }
    const keptUntilMs = ending ? 0 : replacingUntilMs(record, runtime.pod(record.uid))
    if (keptUntilMs > nowMs) scheduleSync(record, keptUntilMs)
    else if (!(ended && !runtime.pod(record.uid))) this.#generateStatus(record, waiting, ending, nowMs)
    const { claims } = this.#options
    if (!runs && (ending || isTerminalPhase(record.status?.phase)) && claims?.holds(record.uid)) {
      if (idle) this.#operations.retryUntilDone(record, claimsKey, 'FailedUnprepareDynamicResources', () => claims.unprepare(record.uid))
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
    if (record.isStatic || !apiPod || host.rebooted || !hasContainers(apiPod.status) || runtime.pod(record.uid)) return
    if (runtime.adoptPod?.(record.pod)) {
      record.admitted = true
      record.keepsStatus = record.resize === undefined
      host.usage.add(record.uid, shareOf(allocatedPod(record.pod, record.resize)))
    }
  }

  #admit(record: PodRecord): void {
    const { host, uid } = record
    // A fleet has no manifests, so it runs a mirror pod in place of its static pod.
    const isStatic = record.isStatic || isMirrorPod(record.pod)
    const { node, usage } = host
    const pod = allocatedPod(record.pod, record.resize)
    const share = shareOf(pod)
    const runs = this.#options.runtime.pod(uid)?.containers.some(isActive) ?? false
    const admission = node && admitPod({ pod, share, node, usage, isStatic, runs }, host, this.recordsOn(host.name))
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

  #generateStatus(record: PodRecord, waiting: ReadonlyMap<string, Waiting>, ending: boolean, nowMs: number): void {
    const { devices, observer } = this.#options
    const old = knownStatus(record)
    const runtime = this.#options.runtime.pod(record.uid)
    const computed = generatePodStatus({
      pod: withImageRestarts(allocatedPod(record.pod, record.resize), record.replaced, runtime),
      resize: record.resize,
      old,
      runtime: withPendingHooks(record, runtime),
      probes: this.#probes,
      waiting,
      podFailure: record.podFailure,
      ending,
      hostIps: record.host.hostIps,
      devices: devices && ((container) => devices(record.pod, container)),
      nowMs,
    })
    observer?.computed(record, old, computed)
    record.keepsStatus &&= !record.status && !record.podFailure && isStillTrue(old, computed)
    if (!record.keepsStatus) record.status = computed
  }

  /** Frees a terminated pod's node resources. Its logs remain until it is deleted. */
  #release(record: PodRecord): void {
    if (record.sandboxEnded) return
    record.sandboxEnded = true
    this.#freeResources(record)
    record.unmounting = record.pod.spec?.volumes?.some((each) => each.persistentVolumeClaim ?? each.ephemeral ?? each.csi) ?? false
    if (record.unmounting) return
    void this.#options.runtime.endPod(record.uid).catch((error: unknown) => {
      this.#options.logger.warn(warning('Failed to stop a pod sandbox', retried), { pod: podText(record.pod), error: messageOf(error) })
      // The sandbox still holds the pod's IP address and host ports.
      record.unmounting = true
      this.wake(record.uid)
    })
  }

  /** The pod stays in the API until this succeeds, because its deletion lets the control plane delete its volumes. */
  #unmount(record: PodRecord): void {
    this.#operations.retryUntilDone(record, unmountKey, 'FailedUnMount', async () => {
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
    this.#recordsByHost.get(record.host.name)?.delete(record)
    if (this.#names.get(keyOf(record.pod)) === record.uid) this.#names.delete(keyOf(record.pod))
    this.#timers.delete(record.uid)
    this.#options.writes.drop(record.uid)
    this.#resizes.forget(record)
    this.#freeResources(record)
    await this.#options.runtime.removePod(record.uid).catch((error: unknown) => {
      this.#options.logger.warn(
        warning('Failed to remove a pod from the runtime', { changesNoResult: 'the periodic sweep removes it later' }),
        { pod: podText(record.pod), error: messageOf(error) },
      )
    })
    this.#options.onForget?.(record)
  }
}
