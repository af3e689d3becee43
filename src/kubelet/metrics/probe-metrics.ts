import { type Counter, defaultBuckets, type Histogram, Metrics } from '../../base/metrics.js'
import type { ProbeResult, ProbeTarget } from '../probes/prober.js'
import type { PodRecord } from '../worker/pod-record.js'

/** Serves /metrics/probes. A pod's series survive container restarts and are removed with the pod. */
export class ProbeMetrics {
  readonly #page = new Metrics()
  readonly #total: Counter
  readonly #seconds: Histogram

  constructor() {
    const labels = ['probe_type', 'result', 'container', 'pod', 'namespace', 'pod_uid']
    this.#total = this.#page.counter('prober_probe_total', 'Container probes, by type and result.', labels)
    this.#seconds = this.#page.histogram(
      'prober_probe_duration_seconds',
      'Duration of probes that did not fail, in seconds.',
      ['probe_type', 'container', 'pod', 'namespace'],
      defaultBuckets,
    )
  }

  recordResult({ uid, pod }: Pick<PodRecord, 'uid' | 'pod'>, { kind, container }: ProbeTarget, result: ProbeResult, seconds: number): void {
    const { namespace = '', name = '' } = pod.metadata
    this.#total.inc([kind, result, container.name, name, namespace, uid])
    // The duration of a failed probe is usually just its timeout.
    if (result !== 'failed') this.#seconds.observe([kind, container.name, name, namespace], seconds)
  }

  forget({ uid, pod }: Pick<PodRecord, 'uid' | 'pod'>): void {
    const { namespace = '', name = '' } = pod.metadata
    this.#total.forget((values) => values[5] === uid)
    this.#seconds.forget((values) => values[2] === name && values[3] === namespace)
  }

  text(): string {
    return this.#page.text()
  }
}
