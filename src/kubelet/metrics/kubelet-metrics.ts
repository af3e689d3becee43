/**
 * The kubelet's pod metrics, under upstream's names. Counters are updated as events occur, and gauges are computed on each scrape. Metrics
 * that do not apply to Quorate are omitted.
 */
import type { Clock } from '../../base/clock.js'
import type { Metrics } from '../../base/metrics.js'
import type { Runtime } from '../runtime.js'
import type { PodRecord } from '../worker/pod-record.js'
import { NodeStart } from './node-start.js'
import { PodMetrics } from './pod-metrics.js'
import { PodStarts } from './pod-starts.js'
import { ProbeMetrics } from './probe-metrics.js'

export class KubeletMetrics {
  readonly pods: PodMetrics
  readonly starts: PodStarts
  readonly probes = new ProbeMetrics()
  readonly node: NodeStart

  /** `bootedMs` is the host's boot time, if the node has the host to itself. */
  constructor(metrics: Metrics, clock: Clock, bootedMs?: number) {
    this.pods = new PodMetrics(metrics, clock)
    this.starts = new PodStarts(metrics, clock)
    this.node = new NodeStart(metrics, clock, bootedMs)
  }

  forget(record: PodRecord): void {
    this.pods.forget(record.uid)
    this.starts.forget(record.uid)
    this.probes.forget(record)
  }
}

export interface Present {
  readonly runtime: Pick<Runtime, 'pods'>
  records(): Iterable<PodRecord>
}

/** Registers the gauges for the current pods and containers. */
export function presentMetrics(metrics: Metrics, { runtime, records }: Present): void {
  metrics.gaugeOf('kubelet_running_pods', 'Pods that have a running sandbox.', [], () => {
    const ended = new Set([...records()].flatMap(({ uid, sandboxEnded }) => (sandboxEnded ? [uid] : [])))
    return [[[], [...runtime.pods()].filter(({ uid, sandboxLost }) => !sandboxLost && !ended.has(uid)).length]]
  })
  metrics.gaugeOf('kubelet_running_containers', 'Containers known to the runtime, by state.', ['container_state'], () => {
    const counts = { running: 0, created: 0, exited: 0 }
    for (const { containers } of runtime.pods()) for (const { state } of containers) counts[state]++
    return Object.entries(counts).map(([state, count]) => [[state], count] as const)
  })
  const byOrigin = (counts: (record: PodRecord) => boolean) => () => {
    const found = [...records()].filter(counts)
    const ofManifests = found.filter(({ isStatic }) => isStatic).length
    return [[['true'], ofManifests] as const, [[''], found.length - ofManifests] as const]
  }
  metrics.gaugeOf(
    'kubelet_desired_pods',
    'Pods that the kubelet should run. Static pods are counted separately.',
    ['static'],
    byOrigin(() => true),
  )
  metrics.gaugeOf(
    'kubelet_active_pods',
    'Pods that the kubelet counts when it admits a new pod. Static pods are counted separately.',
    ['static'],
    byOrigin(({ gone, podFailure, sandboxEnded }) => !gone && !podFailure && !sandboxEnded),
  )
}
