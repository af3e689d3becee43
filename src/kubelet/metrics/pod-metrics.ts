import type { ContainerStatus, Pod, PodStatus } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import { type Counter, defaultBuckets, type Histogram, type Metrics } from '../../base/metrics.js'
import { RuntimeError } from '../runtime.js'
import type { PodObserver } from '../worker/options.js'
import { type PodRecord, sandboxKey } from '../worker/pod-record.js'
import { startBuckets } from './pod-starts.js'

/** Metrics of pod and container lifecycles, under upstream's names. A pod's state is dropped when the pod is removed. */
interface Known {
  readonly firstSeenMs: number
  generation: number | undefined
  /** The current sync and its start time. */
  work: { readonly type: WorkType; readonly sinceMs: number } | undefined
}

type WorkType = 'create' | 'update' | 'sync' | 'kill'

const containerType = { init: 'init_container', main: 'container', ephemeral: 'ephemeral_container' } as const

export class PodMetrics implements PodObserver {
  readonly #clock: Clock
  readonly #pods = new Map<string, Known>()
  readonly #startedPods: Counter
  readonly #startedPodErrors: Counter
  readonly #startedContainers: Counter
  readonly #startedContainerErrors: Counter
  readonly #terminated: Counter
  readonly #startSeconds: Histogram
  readonly #workSeconds: Histogram

  constructor(metrics: Metrics, clock: Clock) {
    this.#clock = clock
    const type = 'container_type'
    this.#startedPods = metrics.counter('kubelet_started_pods_total', 'Attempts to create a pod sandbox.')
    this.#startedPodErrors = metrics.counter('kubelet_started_pods_errors_total', 'Failed attempts to create a pod sandbox.')
    this.#startedContainers = metrics.counter('kubelet_started_containers_total', 'Attempts to start a container.', [type])
    this.#startedContainerErrors = metrics.counter(
      'kubelet_started_containers_errors_total',
      'Failed attempts to start a container, by the reason in the container status.',
      [type, 'code'],
    )
    this.#terminated = metrics.counter(
      'kubelet_terminated_containers_total',
      'Container terminations. Each run of a container counts once.',
      [type, 'exit_code', 'reason'],
    )
    this.#startSeconds = metrics.histogram(
      'kubelet_pod_start_duration_seconds',
      'Seconds from when the kubelet first saw a pod until the pod was running.',
      [],
      startBuckets,
    )
    this.#workSeconds = metrics.histogram(
      'kubelet_pod_worker_duration_seconds',
      'Duration of pod syncs in seconds, including the work that they start, by operation: create, update, sync or kill.',
      ['operation_type'],
      defaultBuckets,
    )
    for (const counter of [this.#startedPods, this.#startedPodErrors]) counter.inc([], 0)
  }

  begun(record: PodRecord, key: string, end: Promise<unknown>): void {
    if (key === sandboxKey) {
      this.#startedPods.inc()
      end.catch(() => {
        // A failure caused by deleting a starting pod is not an error.
        if (!isLeaving(record)) this.#startedPodErrors.inc()
      })
    } else if (!key.startsWith('/')) {
      const type = typeOf(record.pod, key)
      this.#startedContainers.inc([type])
      end.catch((error: unknown) => {
        this.#startedContainerErrors.inc([type, error instanceof RuntimeError ? error.reason : 'CreateContainerError'])
      })
    }
  }

  synced(record: PodRecord, sinceMs: number): void {
    const known = this.#pods.get(record.uid)
    const { generation } = record.pod.metadata
    const next = known ?? { firstSeenMs: sinceMs, generation, work: undefined }
    if (!known) this.#pods.set(record.uid, next)
    const work = next.work ?? { type: workType(record, known), sinceMs }
    next.generation = generation
    next.work = record.busy?.size ? work : undefined
    if (!next.work) this.#workSeconds.observe([work.type], (this.#clock.monotonic() - work.sinceMs) / 1000)
  }

  computed({ uid }: PodRecord, before: PodStatus, after: PodStatus): void {
    this.#count(containerType.init, before.initContainerStatuses, after.initContainerStatuses)
    this.#count(containerType.main, before.containerStatuses, after.containerStatuses)
    this.#count(containerType.ephemeral, before.ephemeralContainerStatuses, after.ephemeralContainerStatuses)
    const firstSeenMs = this.#pods.get(uid)?.firstSeenMs
    if (firstSeenMs !== undefined && after.phase === 'Running' && (before.phase ?? 'Pending') === 'Pending')
      this.#startSeconds.observe([], (this.#clock.monotonic() - firstSeenMs) / 1000)
  }

  #count(type: string, before: readonly ContainerStatus[] = [], after: readonly ContainerStatus[] = []): void {
    for (const { name, state, containerID } of after) {
      if (!state?.terminated) continue
      // Compare container IDs, because a restarted container can exit before it is observed running.
      const known = before.find((status) => status.name === name)
      if (known?.state?.terminated && known.containerID === containerID) continue
      const { exitCode, reason = '' } = state.terminated
      this.#terminated.inc([type, String(exitCode), reason])
    }
  }

  forget(uid: string): void {
    this.#pods.delete(uid)
  }
}

function isLeaving({ gone, pod }: PodRecord): boolean {
  return gone || pod.metadata.deletionTimestamp !== undefined
}

function workType(record: PodRecord, known: Known | undefined): WorkType {
  if (isLeaving(record) || record.podFailure) return 'kill'
  if (!known) return 'create'
  return known.generation === record.pod.metadata.generation ? 'sync' : 'update'
}

function typeOf({ spec }: Pod, name: string): string {
  if (spec?.initContainers?.some((container) => container.name === name)) return containerType.init
  if (spec?.ephemeralContainers?.some((container) => container.name === name)) return containerType.ephemeral
  return containerType.main
}
