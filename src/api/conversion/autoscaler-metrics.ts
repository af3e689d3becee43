/** The metrics annotations of autoscaling/v1. They use the format from before v2, with one field for each target type. */
import { sortedMembers } from '../sorted-members.js'
import type {
  CrossVersionObjectReference,
  HorizontalPodAutoscalerCondition,
  MetricSpec,
  MetricStatus,
  MetricTarget,
  ResourceMetricStatus,
} from '../types/autoscaling-v2.js'
import type { LabelSelector } from '../types/meta-v1.js'

interface Annotated {
  readonly type: MetricSpec['type']
  readonly resource?: { readonly name: string } & Targets
  readonly containerResource?: { readonly name: string; readonly container: string } & Targets
  readonly pods?: { readonly metricName: string; readonly selector?: object; readonly targetAverageValue: string }
  readonly object?: {
    readonly target: object
    readonly metricName: string
    readonly targetValue: string
    readonly selector?: object
    readonly averageValue?: string
  }
  readonly external?: {
    readonly metricName: string
    readonly metricSelector?: object
    readonly targetValue?: string
    readonly targetAverageValue?: string
  }
}

interface Targets {
  readonly targetAverageUtilization?: number
  readonly targetAverageValue?: string
}

const present = <T extends object>(object: T): T =>
  Object.fromEntries(Object.entries(object).filter(([, value]) => value !== undefined)) as T

/** An annotation is compared as a string, so its keys need Go's order instead of the order in which a client sent them. */
function orderedReference({ kind, name, apiVersion }: CrossVersionObjectReference): object {
  return { kind, name, apiVersion }
}

function orderedSelector(selector: LabelSelector | undefined): object | undefined {
  if (!selector) return undefined
  return {
    matchLabels: selector.matchLabels && sortedMembers(selector.matchLabels),
    matchExpressions: selector.matchExpressions?.map(({ key, operator, values }) => ({ key, operator, values })),
  }
}

export function annotatedMetric(metric: MetricSpec): Annotated {
  const { type, resource, containerResource, pods, object, external } = metric
  const targets = (target: MetricTarget | undefined): Targets =>
    ({
      targetAverageUtilization: target?.averageUtilization,
      targetAverageValue: target?.averageValue,
    }) as Targets
  return present({
    type,
    object:
      object &&
      present({
        target: orderedReference(object.describedObject),
        metricName: object.metric.name,
        targetValue: object.target.value ?? '0',
        selector: orderedSelector(object.metric.selector),
        averageValue: object.target.averageValue,
      }),
    pods:
      pods &&
      present({
        metricName: pods.metric.name,
        targetAverageValue: pods.target.averageValue ?? '0',
        selector: orderedSelector(pods.metric.selector),
      }),
    resource: resource && present({ name: resource.name, ...targets(resource.target) }),
    containerResource:
      containerResource &&
      present({ name: containerResource.name, ...targets(containerResource.target), container: containerResource.container }),
    external:
      external &&
      present({
        metricName: external.metric.name,
        metricSelector: orderedSelector(external.metric.selector),
        targetValue: external.target.value,
        targetAverageValue: external.target.averageValue,
      }),
  }) as Annotated
}

export function metricOf(value: unknown): MetricSpec {
  const { type, resource, containerResource, pods, object, external } = value as Annotated
  const byTargets = ({ targetAverageUtilization, targetAverageValue }: Targets): MetricTarget =>
    present({
      type: targetAverageUtilization === undefined ? 'AverageValue' : 'Utilization',
      averageUtilization: targetAverageUtilization,
      averageValue: targetAverageValue,
    }) as MetricTarget
  const identifier = (name: string, selector: object | undefined) => present({ name, selector })
  return present({
    type,
    object: object && {
      describedObject: object.target,
      target: present({
        type: object.averageValue === undefined ? 'Value' : 'AverageValue',
        value: object.averageValue === undefined || object.targetValue !== '0' ? object.targetValue : undefined,
        averageValue: object.averageValue,
      }),
      metric: identifier(object.metricName, object.selector),
    },
    pods: pods && {
      metric: identifier(pods.metricName, pods.selector),
      target: { type: 'AverageValue', averageValue: pods.targetAverageValue },
    },
    resource: resource && { name: resource.name, target: byTargets(resource) },
    containerResource: containerResource && {
      name: containerResource.name,
      target: byTargets(containerResource),
      container: containerResource.container,
    },
    external: external && {
      metric: identifier(external.metricName, external.metricSelector),
      target: present({
        type: external.targetValue === undefined ? 'AverageValue' : 'Value',
        value: external.targetValue,
        averageValue: external.targetAverageValue,
      }),
    },
  }) as unknown as MetricSpec
}

export function annotatedCondition(condition: HorizontalPodAutoscalerCondition): object {
  const { type, status, lastTransitionTime, reason, message, observedGeneration } = condition
  return {
    type,
    status,
    lastTransitionTime: lastTransitionTime ?? null,
    ...(reason ? { reason } : {}),
    ...(message ? { message } : {}),
    ...present({ observedGeneration }),
  }
}

interface AnnotatedUsage {
  readonly name: string
  readonly currentAverageUtilization?: number
  readonly currentAverageValue: string
}

function annotatedUsage({ name, current }: ResourceMetricStatus): AnnotatedUsage {
  return present({ name, currentAverageUtilization: current.averageUtilization, currentAverageValue: current.averageValue ?? '0' })
}

function usageOf({ name, currentAverageUtilization, currentAverageValue }: AnnotatedUsage): ResourceMetricStatus {
  return { name, current: present({ averageUtilization: currentAverageUtilization, averageValue: currentAverageValue }) }
}

interface AnnotatedStatus {
  readonly type: MetricStatus['type']
  readonly object?: {
    readonly target: object
    readonly metricName: string
    readonly currentValue: string
    readonly selector?: object
    readonly averageValue?: string
  }
  readonly resource?: AnnotatedUsage
  readonly containerResource?: AnnotatedUsage & { readonly container: string }
  readonly pods?: { readonly metricName: string; readonly currentAverageValue: string; readonly selector?: object }
  readonly external?: {
    readonly metricName: string
    readonly metricSelector?: object
    readonly currentValue: string
    readonly currentAverageValue?: string
  }
}

export function annotatedStatus({ type, object, resource, containerResource, pods, external }: MetricStatus): AnnotatedStatus {
  return present({
    type,
    object:
      object &&
      present({
        target: orderedReference(object.describedObject),
        metricName: object.metric.name,
        currentValue: object.current.value ?? '0',
        selector: orderedSelector(object.metric.selector),
        averageValue: object.current.averageValue,
      }),
    pods:
      pods &&
      present({
        metricName: pods.metric.name,
        currentAverageValue: pods.current.averageValue ?? '0',
        selector: orderedSelector(pods.metric.selector),
      }),
    resource: resource && annotatedUsage(resource),
    containerResource: containerResource && { ...annotatedUsage(containerResource), container: containerResource.container },
    external:
      external &&
      present({
        metricName: external.metric.name,
        metricSelector: orderedSelector(external.metric.selector),
        currentValue: external.current.value ?? '0',
        currentAverageValue: external.current.averageValue,
      }),
  }) as AnnotatedStatus
}

export function statusOf(value: unknown): MetricStatus {
  const { type, object, resource, containerResource, pods, external } = value as AnnotatedStatus
  return present({
    type,
    object: object && {
      metric: present({ name: object.metricName, selector: object.selector }),
      current: present({ value: object.currentValue, averageValue: object.averageValue }),
      describedObject: object.target,
    },
    pods: pods && {
      metric: present({ name: pods.metricName, selector: pods.selector }),
      current: { averageValue: pods.currentAverageValue },
    },
    resource: resource && usageOf(resource),
    containerResource: containerResource && { ...usageOf(containerResource), container: containerResource.container },
    external: external && {
      metric: present({ name: external.metricName, selector: external.metricSelector }),
      current: present({ value: external.currentValue, averageValue: external.currentAverageValue }),
    },
  }) as unknown as MetricStatus
}
