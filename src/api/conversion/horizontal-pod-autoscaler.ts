/** autoscaling/v1 supports only CPU targets. The other v2 fields round-trip through annotations, as upstream. */
import type { UnknownObject } from '../object.js'
import { annotatedBehavior, behaviorOf } from './autoscaler-behavior.js'
import { annotatedCondition, annotatedMetric, annotatedStatus, metricOf, statusOf } from './autoscaler-metrics.js'
import type {
  HorizontalPodAutoscalerSpec as SpecV2,
  HorizontalPodAutoscalerStatus as StatusV2,
  MetricSpec,
} from '../types/autoscaling-v2.js'

const annotations = {
  metrics: 'autoscaling.alpha.kubernetes.io/metrics',
  currentMetrics: 'autoscaling.alpha.kubernetes.io/current-metrics',
  conditions: 'autoscaling.alpha.kubernetes.io/conditions',
  behavior: 'autoscaling.alpha.kubernetes.io/behavior',
} as const

/** Removes the round-trip annotations, which a v2 object may inherit from a v1 manifest. */
export function dropRoundTripAnnotations({ metadata }: Pick<UnknownObject, 'metadata'>): void {
  const names = Object.values(annotations).filter((name) => metadata.annotations?.[name] !== undefined)
  if (names.length === 0) return
  const left = Object.entries(metadata.annotations ?? {}).filter(([name]) => !names.some((kept) => kept === name))
  if (left.length > 0) metadata.annotations = Object.fromEntries(left)
  else delete metadata.annotations
}

interface SpecV1 {
  scaleTargetRef: SpecV2['scaleTargetRef']
  minReplicas?: number
  maxReplicas: number
  targetCPUUtilizationPercentage?: number
}

const isCpu = (metric: MetricSpec) =>
  metric.type === 'Resource' && metric.resource?.name === 'cpu' && metric.resource.target?.averageUtilization !== undefined

const defaultUtilization = 80
const cpuMetric = (averageUtilization: number): MetricSpec =>
  ({ type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization } } }) as MetricSpec

export function autoscalerFromV2(object: UnknownObject): UnknownObject {
  const { metrics = [], behavior, ...spec } = (object.spec ?? { maxReplicas: 0, scaleTargetRef: { kind: '', name: '' } }) as SpecV2
  const { currentMetrics, conditions, ...status } = (object.status ?? {}) as Partial<StatusV2>
  const cpu = metrics.find(isCpu)
  const others = metrics.filter((metric) => !isCpu(metric))
  const utilization = cpu?.resource?.target?.averageUtilization
  const current = currentMetrics
    ?.map(({ type, resource }) => (type === 'Resource' && resource?.name === 'cpu' ? resource.current?.averageUtilization : undefined))
    .findLast((utilization) => utilization !== undefined)
  const extra: Record<string, string> = {}
  if (others.length) extra[annotations.metrics] = JSON.stringify(others.map(annotatedMetric))
  if (currentMetrics?.length) extra[annotations.currentMetrics] = JSON.stringify(currentMetrics.map(annotatedStatus))
  if (conditions?.length) extra[annotations.conditions] = JSON.stringify(conditions.map(annotatedCondition))
  if (behavior) extra[annotations.behavior] = JSON.stringify(annotatedBehavior(behavior))
  const kept = { ...object.metadata.annotations, ...extra }
  return {
    ...object,
    apiVersion: 'autoscaling/v1',
    metadata: { ...object.metadata, ...(Object.keys(kept).length ? { annotations: kept } : {}) },
    spec: { ...spec, ...(utilization === undefined ? {} : { targetCPUUtilizationPercentage: utilization }) },
    status: {
      currentReplicas: 0,
      desiredReplicas: 0,
      ...status,
      ...(current === undefined ? {} : { currentCPUUtilizationPercentage: current }),
    },
  }
}

export function autoscalerToV2(object: UnknownObject): UnknownObject {
  const { targetCPUUtilizationPercentage: utilization, ...spec } = (object.spec ?? {}) as SpecV1
  const { currentCPUUtilizationPercentage: current, currentReplicas, ...status } = (object.status ?? {}) as Record<string, unknown>
  const kept = { ...object.metadata.annotations }
  const take = (name: string): unknown => {
    const text = kept[name]
    delete kept[name]
    if (text === undefined) return undefined
    try {
      return JSON.parse(text) as unknown
    } catch {
      // Ignore a malformed annotation.
      return undefined
    }
  }
  const cpu = utilization === undefined ? [] : [cpuMetric(utilization)]
  const others = take(annotations.metrics)
  const given = [...(Array.isArray(others) ? others.map(metricOf) : []), ...cpu]
  // The default metric is applied here because it depends on the annotations.
  const metrics = given.length > 0 ? given : [cpuMetric(defaultUtilization)]
  const behavior = behaviorOf(take(annotations.behavior))
  const currentMetrics = take(annotations.currentMetrics)
  const currentCpu =
    current === undefined ? null : [{ type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: current } } }]
  const conditions = take(annotations.conditions)
  const { annotations: _, ...metadata } = object.metadata
  return {
    ...object,
    apiVersion: 'autoscaling/v2',
    metadata: { ...metadata, ...(Object.keys(kept).length ? { annotations: kept } : {}) },
    spec: { ...spec, ...(metrics.length ? { metrics } : {}), ...(behavior ? { behavior } : {}) },
    status: {
      ...(currentReplicas ? { currentReplicas } : {}),
      ...status,
      currentMetrics: Array.isArray(currentMetrics) ? currentMetrics.map(statusOf) : currentCpu,
      ...(conditions ? { conditions } : {}),
    },
  }
}
