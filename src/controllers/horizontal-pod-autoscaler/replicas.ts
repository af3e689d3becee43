/**
 * Computes a replica count from the ratio of usage to target ("Algorithm details" in the HPA documentation). Unready pods and pods without
 * metrics are counted conservatively, so that they never enlarge the change.
 */
import { findCondition, isReady } from '../../api/conditions.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import type { Pod } from '../../api/types/core-v1.js'

/** One pod's metric sample. The value is in milli-units. */
export interface PodMetric {
  readonly value: number
  readonly atMs: number
  readonly windowMs: number
}

export interface Readiness {
  readonly cpuInitializationMs: number
  readonly initialReadinessDelayMs: number
}

/** How far the usage ratio may deviate from 1, in each direction, without causing scaling (KEP-4951). */
export interface Tolerance {
  readonly down: number
  readonly up: number
}

export const isWithin = ({ down, up }: Tolerance, ratio: number): boolean => ratio >= 1 - down && ratio <= 1 + up

export interface ReplicaInput {
  readonly current: number
  readonly pods: readonly Pod[]
  /** The metric samples by pod name. */
  readonly metrics: ReadonlyMap<string, PodMetric>
  readonly isCpu: boolean
  readonly readiness: Readiness
  readonly tolerance: Tolerance
  readonly nowMs: number
}

export interface ReplicaResult {
  readonly replicas: number
  /** Usage as a percentage of requests. Set only for a Utilization target. */
  readonly utilization?: number
  /** The average usage of the ready pods, in milli-units. */
  readonly average: number
}

/** The status reports the utilization as an int32. */
const utilizationMax = 2 ** 31 - 1

interface Groups {
  readonly ready: Map<string, number>
  readonly unready: readonly string[]
  readonly missing: readonly string[]
}

function groupPods({ pods, metrics, isCpu, readiness, nowMs }: ReplicaInput): Groups {
  const ready = new Map<string, number>()
  const unready: string[] = []
  const missing: string[] = []
  for (const pod of pods) {
    const name = pod.metadata.name ?? ''
    if (pod.metadata.deletionTimestamp || isPodFinished(pod)) continue
    const metric = metrics.get(name)
    if (pod.status?.phase === 'Pending') unready.push(name)
    else if (!metric) missing.push(name)
    else if (isCpu && isStarting(pod, metric, readiness, nowMs)) unready.push(name)
    else ready.set(name, metric.value)
  }
  return { ready, unready, missing }
}

/** Returns whether to ignore a CPU sample because the pod is starting or was measured before it was ready. */
function isStarting(pod: Pod, metric: PodMetric, { cpuInitializationMs, initialReadinessDelayMs }: Readiness, nowMs: number): boolean {
  const condition = findCondition(pod, 'Ready')
  if (!condition || !pod.status?.startTime) return true
  const startMs = Date.parse(pod.status.startTime)
  const changedMs = Date.parse(condition.lastTransitionTime ?? pod.status.startTime)
  const ready = condition.status === 'True'
  if (startMs + cpuInitializationMs > nowMs) return !ready || metric.atMs < changedMs + metric.windowMs
  return !ready && startMs + initialReadinessDelayMs > changedMs
}

/**
 * Computes the replicas for a Utilization target. `requests` is in milli-units by pod name. Throws upstream's errors if no metrics are
 * usable.
 */
export function replicasByUtilization(input: ReplicaInput, requests: ReadonlyMap<string, number>, targetPercent: number): ReplicaResult {
  const measure = (values: ReadonlyMap<string, number>) => {
    let used = 0
    let requested = 0
    for (const [name, value] of values) {
      const request = requests.get(name)
      if (request === undefined) continue
      used += value
      requested += request
    }
    if (requested === 0) throw new Error('no metrics returned matched known pods')
    const utilization = Math.min(Math.trunc((used * 100) / requested), utilizationMax)
    return { ratio: utilization / targetPercent, utilization, average: Math.trunc(used / values.size) }
  }
  // For a scale-down, assume that a pod without metrics uses at least its full request.
  const full = (name: string) => ((requests.get(name) ?? 0) * Math.max(100, targetPercent)) / 100
  return replicasOf(input, measure, full)
}

export function replicasByAverage(input: ReplicaInput, target: number): ReplicaResult {
  const measure = (values: ReadonlyMap<string, number>) => {
    const average = Math.trunc([...values.values()].reduce((sum, value) => sum + value, 0) / values.size)
    return { ratio: average / target, average }
  }
  return replicasOf(input, measure, () => target)
}

const noPods = 'no pods returned by selector while calculating replica count'

type Measure = (values: ReadonlyMap<string, number>) => { ratio: number; average: number; utilization?: number }

function replicasOf(input: ReplicaInput, measure: Measure, assumedWhenLow: (pod: string) => number): ReplicaResult {
  const { current, tolerance } = input
  if (input.pods.length === 0) throw new Error(noPods)
  const { ready, unready, missing } = groupPods(input)
  if (ready.size === 0) throw new Error('did not receive metrics for targeted pods (pods might be unready)')
  const { ratio, ...seen } = measure(ready)
  const isNear = (value: number) => isWithin(tolerance, value)
  const countsUnready = unready.length > 0 && ratio > 1
  if (!countsUnready && missing.length === 0) return { replicas: isNear(ratio) ? current : Math.ceil(ratio * ready.size), ...seen }
  const values = new Map(ready)
  if (ratio < 1) for (const name of missing) values.set(name, assumedWhenLow(name))
  else if (ratio > 1) for (const name of missing) values.set(name, 0)
  if (countsUnready) for (const name of unready) values.set(name, 0)
  const adjustedRatio = measure(values).ratio
  const turned = (ratio < 1 && adjustedRatio > 1) || (ratio > 1 && adjustedRatio < 1)
  const replicas = Math.ceil(adjustedRatio * values.size)
  const against = (adjustedRatio < 1 && replicas > current) || (adjustedRatio > 1 && replicas < current)
  return { replicas: isNear(adjustedRatio) || turned || against ? current : replicas, ...seen }
}

/** Computes the replicas for an Object or External metric by scaling the number of ready pods. */
export function replicasByValue({ current, tolerance, pods }: Pick<ReplicaInput, 'current' | 'tolerance' | 'pods'>, ratio: number): number {
  if (current === 0) return Math.ceil(ratio)
  if (isWithin(tolerance, ratio)) return current
  if (pods.length === 0) throw new Error(`unable to calculate ready pods: ${noPods}`)
  return Math.ceil(ratio * pods.filter(isReady).length)
}
