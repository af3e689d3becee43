import type { Pod } from '../../api/types/core-v1.js'
import type { Clock } from '../../base/clock.js'
import type { Histogram, Metrics } from '../../base/metrics.js'

/**
 * Measures the time from a pod's creation until the API shows all of its containers running. The pod startup latency SLI excludes image
 * pulls, init containers and stateful pods. Only pods that this process saw before they started are measured.
 */
interface Start {
  readonly pulls: (readonly [fromMs: number, toMs: number])[]
}

export const startBuckets: readonly number[] = [
  0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700, 3600,
]

export class PodStarts {
  readonly #clock: Clock
  readonly #starts = new Map<string, Start>()
  readonly #total: Histogram
  readonly #sli: Histogram

  constructor(metrics: Metrics, clock: Clock) {
    this.#clock = clock
    this.#total = metrics.histogram(
      'kubelet_pod_start_total_duration_seconds',
      'Seconds from pod creation until all its containers were running.',
      [],
      startBuckets,
    )
    this.#sli = metrics.histogram(
      'kubelet_pod_start_sli_duration_seconds',
      'Seconds from pod creation until all its containers were running, excluding image pulls and init containers.',
      [],
      startBuckets,
    )
  }

  /** Handles a pod from the watch. */
  seen(pod: Pod): void {
    const { uid = '', creationTimestamp = '' } = pod.metadata
    const { phase, startTime, containerStatuses = [] } = pod.status ?? {}
    if (phase === 'Failed' || phase === 'Succeeded') return this.forget(uid)
    const start = this.#starts.get(uid)
    if (!start) {
      if (!startTime) this.#starts.set(uid, { pulls: [] })
      return
    }
    if (containerStatuses.length === 0 || !containerStatuses.every(({ state }) => state?.running)) return
    this.#starts.delete(uid)
    const tookMs = this.#clock.now() - Date.parse(creationTimestamp)
    this.#total.observe([], tookMs / 1000)
    if (!isStateful(pod)) this.#sli.observe([], Math.max(0, tookMs - coveredMs(start.pulls) - initMs(pod)) / 1000)
  }

  /** Records an image pull for a pod. */
  pulled(uid: string, fromMs: number, toMs: number): void {
    this.#starts.get(uid)?.pulls.push([fromMs, toMs])
  }

  forget(uid: string): void {
    this.#starts.delete(uid)
  }
}

/** Returns the total time spent pulling, counting overlapping pulls once. */
function coveredMs(pulls: Start['pulls']): number {
  let covered = 0
  let untilMs = Number.NEGATIVE_INFINITY
  for (const [fromMs, toMs] of pulls.toSorted(([one], [other]) => one - other)) {
    covered += Math.max(0, toMs - Math.max(fromMs, untilMs))
    untilMs = Math.max(untilMs, toMs)
  }
  return covered
}

function initMs({ status }: Pod): number {
  const ended = (status?.initContainerStatuses ?? []).flatMap(({ state }) => state?.terminated ?? [])
  return ended.reduce((sum, { startedAt = '', finishedAt = '' }) => sum + (Date.parse(finishedAt) - Date.parse(startedAt) || 0), 0)
}

/** Follows the SLI's definition of a stateful pod. */
function isStateful({ spec }: Pod): boolean {
  return (spec?.volumes ?? []).some(
    ({ secret, configMap, downwardAPI, emptyDir, projected }) => !(secret ?? configMap ?? downwardAPI ?? emptyDir ?? projected),
  )
}
