/** Cells of apps/v1, batch/v1 and their relatives. */
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from '../types/apps-v1.js'
import type { CronJob, Job } from '../types/batch-v1.js'
import type { HorizontalPodAutoscaler, MetricValueStatus } from '../types/autoscaling-v2.js'
import type { PodDisruptionBudget } from '../types/policy-v1.js'
import type { PodSpec, ReplicationController } from '../types/core-v1.js'
import { labelSelectorOf } from '../selectors/label.js'
import type { LabelSelector } from '../types/meta-v1.js'
import { ageOf, humanDuration } from './human-duration.js'

const containers = (spec: PodSpec | undefined) => (spec?.containers ?? []).map(({ name }) => name).join(',')
const images = (spec: PodSpec | undefined) => (spec?.containers ?? []).map(({ image }) => image ?? '').join(',')
export const selectorText = (selector: LabelSelector | undefined) => (selector ? labelSelectorOf(selector).text || '<none>' : '<none>')
export const labelsText = (labels: Readonly<Record<string, string>> | undefined) =>
  Object.entries(labels ?? {})
    .map(([key, value]) => `${key}=${value}`)
    .sort()
    .join(',') || '<none>'

export function deploymentCells({ metadata, spec, status }: Deployment): unknown[] {
  const template = spec?.template?.spec
  return [
    metadata.name ?? '',
    `${status?.readyReplicas ?? 0}/${spec?.replicas ?? 0}`,
    status?.updatedReplicas ?? 0,
    status?.availableReplicas ?? 0,
    ageOf(metadata.creationTimestamp),
    containers(template),
    images(template),
    selectorText(spec?.selector),
  ]
}

export function replicaSetCells({ metadata, spec, status }: ReplicaSet): unknown[] {
  const template = spec?.template?.spec
  const counts = [spec?.replicas ?? 0, status?.replicas ?? 0, status?.readyReplicas ?? 0]
  return [
    metadata.name ?? '',
    ...counts,
    ageOf(metadata.creationTimestamp),
    containers(template),
    images(template),
    selectorText(spec?.selector),
  ]
}

export function replicationControllerCells({ metadata, spec, status }: ReplicationController): unknown[] {
  const template = spec?.template?.spec
  const counts = [spec?.replicas ?? 0, status?.replicas ?? 0, status?.readyReplicas ?? 0]
  return [
    metadata.name ?? '',
    ...counts,
    ageOf(metadata.creationTimestamp),
    containers(template),
    images(template),
    labelsText(spec?.selector),
  ]
}

export function statefulSetCells({ metadata, spec, status }: StatefulSet): unknown[] {
  const template = spec?.template?.spec
  return [
    metadata.name ?? '',
    `${status?.readyReplicas ?? 0}/${spec?.replicas ?? 0}`,
    ageOf(metadata.creationTimestamp),
    containers(template),
    images(template),
  ]
}

export function daemonSetCells({ metadata, spec, status }: DaemonSet): unknown[] {
  const template = spec?.template?.spec
  return [
    metadata.name ?? '',
    status?.desiredNumberScheduled ?? 0,
    status?.currentNumberScheduled ?? 0,
    status?.numberReady ?? 0,
    status?.updatedNumberScheduled ?? 0,
    status?.numberAvailable ?? 0,
    labelsText(template?.nodeSelector),
    ageOf(metadata.creationTimestamp),
    containers(template),
    images(template),
    selectorText(spec?.selector),
  ]
}

export function jobCells({ metadata, spec, status }: Job): unknown[] {
  const template = spec?.template?.spec
  const started = status?.startTime ? Date.parse(status.startTime) : undefined
  const ended = status?.completionTime ? Date.parse(status.completionTime) : undefined
  return [
    metadata.name ?? '',
    jobStatus({ metadata, spec, status }),
    completionsText({ metadata, spec, status }),
    started === undefined ? '' : (nowMs: number) => humanDuration((ended ?? nowMs) - started),
    ageOf(metadata.creationTimestamp),
    containers(template),
    images(template),
    selectorText(spec?.selector),
  ]
}

function completionsText({ spec, status }: Job): string {
  const succeeded = status?.succeeded ?? 0
  if (spec?.completions !== undefined) return `${succeeded}/${spec.completions}`
  const parallelism = spec?.parallelism ?? 0
  return parallelism > 1 ? `${succeeded}/1 of ${parallelism}` : `${succeeded}/1`
}

function jobStatus({ metadata, status }: Job): string {
  const is = (type: string) => status?.conditions?.some((each) => each.type === type && each.status === 'True')
  if (is('Complete')) return 'Complete'
  if (is('Failed')) return 'Failed'
  if (metadata.deletionTimestamp) return 'Terminating'
  if (is('Suspended')) return 'Suspended'
  if (is('FailureTarget')) return 'FailureTarget'
  return is('SuccessCriteriaMet') ? 'SuccessCriteriaMet' : 'Running'
}

export function cronJobCells({ metadata, spec, status }: CronJob): unknown[] {
  const template = spec?.jobTemplate?.spec?.template?.spec
  return [
    metadata.name ?? '',
    spec?.schedule ?? '',
    spec?.timeZone ?? '<none>',
    spec?.suspend === undefined ? '<unset>' : spec.suspend ? 'True' : 'False',
    status?.active?.length ?? 0,
    status?.lastScheduleTime ? ageOf(status.lastScheduleTime) : '<none>',
    ageOf(metadata.creationTimestamp),
    containers(template),
    images(template),
    selectorText(spec?.jobTemplate?.spec?.selector),
  ]
}

type Metric = NonNullable<NonNullable<HorizontalPodAutoscaler['spec']>['metrics']>[number]
type CurrentMetric = NonNullable<NonNullable<HorizontalPodAutoscaler['status']>['currentMetrics']>[number]

/** Formats a metric as "current/target". Only a status of the same source counts. */
function metricText(metric: Metric, now: CurrentMetric | undefined): string {
  const resourceSource = metric.resource ? 'resource' : 'containerResource'
  const ofContainers = metric[resourceSource]
  if (ofContainers) {
    const { averageValue, averageUtilization } = ofContainers.target
    const current = now?.[resourceSource]?.current
    if (averageValue !== undefined) return `${ofContainers.name}: ${currentText(current, 'averageValue')}/${averageValue}`
    return `${ofContainers.name}: ${percent(current?.averageUtilization, '<unknown>')}/${percent(averageUtilization, '<auto>')}`
  }
  if (metric.pods) return `${currentText(now?.pods?.current, 'averageValue')}/${metric.pods.target.averageValue}`
  const source = metric.object ? 'object' : 'external'
  const [target, current] = [metric[source]?.target, now?.[source]?.current]
  if (!target) return '<unknown type>'
  if (target.averageValue !== undefined) return `${current?.averageValue ?? '<unknown>'}/${target.averageValue} (avg)`
  return `${currentText(current, 'value')}/${target.value}`
}

/** Upstream prints a nil pointer if the status lacks the quantity. */
function currentText(current: MetricValueStatus | undefined, quantity: 'value' | 'averageValue'): string {
  return current ? (current[quantity] ?? '<nil>') : '<unknown>'
}

const percent = (value: number | undefined, otherwise: string) => (value === undefined ? otherwise : `${value}%`)

const metricsShown = 2

export function autoscalerCells({ metadata, spec, status }: HorizontalPodAutoscaler): unknown[] {
  const { kind, name } = spec?.scaleTargetRef ?? { kind: '', name: '' }
  const all = (spec?.metrics ?? []).map((metric, i) => metricText(metric, status?.currentMetrics?.[i]))
  const more = all.length > metricsShown ? ` + ${all.length - metricsShown} more...` : ''
  const targets = all.slice(0, metricsShown).join(', ') + more
  const minimum = spec?.minReplicas === undefined ? '<unset>' : String(spec.minReplicas)
  return [
    metadata.name ?? '',
    `${kind}/${name}`,
    targets || '<none>',
    minimum,
    spec?.maxReplicas ?? 0,
    status?.currentReplicas ?? 0,
    ageOf(metadata.creationTimestamp),
  ]
}

export function disruptionBudgetCells({ metadata, spec, status }: PodDisruptionBudget): unknown[] {
  const text = (value: number | string | undefined) => (value === undefined ? 'N/A' : String(value))
  return [
    metadata.name ?? '',
    text(spec?.minAvailable),
    text(spec?.maxUnavailable),
    status?.disruptionsAllowed ?? 0,
    ageOf(metadata.creationTimestamp),
  ]
}
