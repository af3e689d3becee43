import type { Clock } from '../../base/clock.js'
import { type Counter, defaultBuckets, type Histogram, type Metrics } from '../../base/metrics.js'

/** Metrics of runtime calls, cgroups, evictions and volumes on a CRI node, under upstream's names. */
export class NodeMetrics {
  readonly #clock: Clock
  readonly #calls: Counter
  readonly #failedCalls: Counter
  readonly #callSeconds: Histogram
  readonly #relistSeconds: Histogram
  readonly #relistInterval: Histogram
  readonly #relistedAt: Counter
  readonly #pullSeconds: Histogram
  readonly #evictions: Counter
  readonly #cgroupSeconds: Histogram
  readonly #storageSeconds: Histogram
  /** Caches the operation label for each method, such as "list_podsandbox" for "ListPodSandbox". */
  readonly #operations = new Map<string, string>()
  #relistedMs: number | undefined

  constructor(metrics: Metrics, clock: Clock) {
    this.#clock = clock
    const type = ['operation_type']
    this.#calls = metrics.counter('kubelet_runtime_operations_total', 'Calls to the container runtime.', type)
    this.#failedCalls = metrics.counter('kubelet_runtime_operations_errors_total', 'Failed calls to the container runtime.', type)
    this.#callSeconds = metrics.histogram(
      'kubelet_runtime_operations_duration_seconds',
      'Duration of calls to the container runtime, in seconds.',
      type,
      Array.from({ length: 14 }, (_, at) => 0.005 * 2.5 ** at),
    )
    const relist = 'kubelet_pleg_relist'
    this.#relistSeconds = metrics.histogram(`${relist}_duration_seconds`, "Seconds taken to list the runtime's pods.", [], defaultBuckets)
    this.#relistInterval = metrics.histogram(
      `${relist}_interval_seconds`,
      "Seconds between two listings of the runtime's pods.",
      [],
      defaultBuckets,
    )
    this.#relistedAt = metrics.gauge(
      'kubelet_pleg_last_seen_seconds',
      "Time when the runtime's pods were last listed, in seconds since the Unix epoch.",
    )
    this.#pullSeconds = metrics.histogram(
      'kubelet_image_pull_duration_seconds',
      'Duration of image pulls in seconds, including time in the queue, by image size.',
      ['image_size_in_bytes'],
      [1, 5, 10, 20, 30, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700, 3600],
    )
    this.#evictions = metrics.counter('kubelet_evictions', 'Evicted pods, by eviction signal.', ['eviction_signal'])
    this.#cgroupSeconds = metrics.histogram(
      'kubelet_cgroup_manager_duration_seconds',
      'Duration of operations on pod cgroups, in seconds.',
      type,
      defaultBuckets,
    )
    this.#storageSeconds = metrics.histogram(
      'storage_operation_duration_seconds',
      'Duration of volume operations, in seconds.',
      ['volume_plugin', 'operation_name', 'status', 'migrated'],
      [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600],
    )
  }

  /** Counts and times a CRI call. */
  async called<T>(method: string, answer: Promise<T>): Promise<T> {
    const operation = this.#operationOf(method)
    this.#calls.inc([operation])
    return this.#timed(answer, (seconds, failed) => {
      this.#callSeconds.observe([operation], seconds)
      // Adding zero creates the series, so that a rate includes the first failure.
      this.#failedCalls.inc([operation], failed ? 1 : 0)
    })
  }

  #operationOf(method: string): string {
    let name = this.#operations.get(method)
    if (name === undefined) this.#operations.set(method, (name = operationName(method)))
    return name
  }

  /** Times a relist of the runtime's pods. */
  relisted<T>(list: Promise<T>): Promise<T> {
    const nowMs = this.#clock.monotonic()
    if (this.#relistedMs !== undefined) this.#relistInterval.observe([], (nowMs - this.#relistedMs) / 1000)
    this.#relistedMs = nowMs
    return this.#timed(list, (seconds, failed) => {
      this.#relistSeconds.observe([], seconds)
      if (!failed) this.#relistedAt.set([], Math.floor(this.#clock.now() / 1000))
    })
  }

  pulled(sizeBytes: number, seconds: number): void {
    this.#pullSeconds.observe([sizeClass(sizeBytes)], seconds)
  }

  evicted(signal: string): void {
    this.#evictions.inc([signal])
  }

  cgroupChanged<T>(operation: 'create' | 'update' | 'destroy', change: Promise<T>): Promise<T> {
    return this.#timed(change, (seconds) => this.#cgroupSeconds.observe([operation], seconds))
  }

  volumeChanged<T>(plugin: string, operation: string, change: Promise<T>): Promise<T> {
    return this.#timed(change, (seconds, failed) =>
      this.#storageSeconds.observe([plugin, operation, failed ? 'fail-unknown' : 'success', 'false'], seconds),
    )
  }

  async #timed<T>(work: Promise<T>, done: (seconds: number, failed: boolean) => void): Promise<T> {
    const fromMs = this.#clock.monotonic()
    let failed = true
    try {
      const result = await work
      failed = false
      return result
    } finally {
      done((this.#clock.monotonic() - fromMs) / 1000, failed)
    }
  }
}

/** Returns upstream's operation label for a CRI method. */
function operationName(method: string): string {
  if (method === 'UpdateContainerResources') return 'update_container'
  return method
    .replace('PodSandbox', 'Podsandbox')
    .replace(/(?<=[a-z])(?=[A-Z])/g, '_')
    .toLowerCase()
}

const mebi = 2 ** 20
const gibi = 2 ** 30
/** The exclusive lower bound of each size label, largest first. */
const sizeClasses: readonly (readonly [bytes: number, name: string])[] = [
  [100 * gibi, 'GT100GB'],
  [60 * gibi, '60GB-100GB'],
  [40 * gibi, '40GB-60GB'],
  [30 * gibi, '30GB-40GB'],
  [20 * gibi, '20GB-30GB'],
  [10 * gibi, '10GB-20GB'],
  [5 * gibi, '5GB-10GB'],
  [gibi, '1GB-5GB'],
  [500 * mebi, '500MB-1GB'],
  [100 * mebi, '100MB-500MB'],
  [10 * mebi, '10MB-100MB'],
  [0, '0-10MB'],
]

function sizeClass(sizeBytes: number): string {
  return sizeClasses.find(([bytes]) => sizeBytes > bytes)?.[1] ?? 'N/A'
}
