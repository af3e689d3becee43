/** Computes the proposed replica count and the status for each metric of an HPA. */
import type { HorizontalPodAutoscaler, MetricSpec, MetricStatus, MetricTarget } from '../../api/types/autoscaling-v2.js'
import type { Pod } from '../../api/types/core-v1.js'
import { quantityMilliValue } from '../../api/quantity.js'
import { formatAmount } from '../../api/resource-usage/amount.js'
import { messageOf } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { selectorText } from '../common/selector-text.js'
import { externalMetric, objectMetric, podsMetric, resourceUsage } from './metrics-api.js'
import {
  type ReplicaInput,
  isWithin,
  replicasByAverage,
  replicasByUtilization,
  replicasByValue,
  type Readiness,
  type Tolerance,
} from './replicas.js'
import { requestOf } from './requests.js'

export interface MetricsInput {
  readonly client: Client
  readonly autoscaler: HorizontalPodAutoscaler
  /** The target's pod selector, from its scale subresource. */
  readonly selector: string
  readonly current: number
  readonly statusReplicas: number
  readonly pods: readonly Pod[]
  readonly readiness: Readiness
  readonly tolerance: Tolerance
  readonly nowMs: number
  /** Returns the resource name of a kind, such as "deployments". */
  resourceOf(apiVersion: string, kind: string): Promise<string>
}

export interface MetricProposal {
  readonly replicas: number
  /** The metric's name in events, such as "cpu resource utilization (percentage of request)". */
  readonly name: string
  readonly status: MetricStatus
}

/** Thrown for a metric that cannot be used. `reason` becomes the reason of the ScalingActive condition. */
export class MetricFailure extends Error {
  constructor(
    readonly reason: string,
    message: string,
    /** Describes the unavailable metric, such as "cpu resource metric value". */
    readonly metric?: string,
  ) {
    super(message)
  }
}

const failures: Readonly<Record<string, string>> = {
  Resource: 'FailedGetResourceMetric',
  ContainerResource: 'FailedGetContainerResourceMetric',
  Pods: 'FailedGetPodsMetric',
  Object: 'FailedGetObjectMetric',
  External: 'FailedGetExternalMetric',
}

/** Returns the proposal for one metric, or throws a MetricFailure. */
export async function proposalOf(spec: MetricSpec, input: MetricsInput): Promise<MetricProposal> {
  const reason = failures[spec.type]
  if (!reason) throw new MetricFailure('InvalidMetricSourceType', `unknown metric source type ${JSON.stringify(spec.type)}`)
  try {
    if (spec.resource) return await ofResource(spec, spec.resource, input)
    if (spec.containerResource) return await ofResource(spec, spec.containerResource, input, spec.containerResource.container)
    if (spec.pods) return await ofPods(spec.pods, input)
    if (spec.object) return await ofObject(spec.object, input)
    if (spec.external) return await ofExternal(spec.external, input)
  } catch (error) {
    const message = messageOf(error)
    throw new MetricFailure(
      reason,
      spec.resource || spec.containerResource ? `failed to get ${useOf(spec)}: ${message}` : message,
      nounOf(spec),
    )
  }
  throw new MetricFailure('InvalidMetricSourceType', `the metric of type ${spec.type} does not specify its source`)
}

function nounOf({ type, resource, containerResource, external }: MetricSpec): string {
  if (resource) return `${resource.name} resource metric value`
  if (containerResource) return `${containerResource.container} container metric value`
  if (external) return `${external.metric.name} external metric value`
  return `${type.toLowerCase()} metric value`
}

function useOf({ resource, containerResource }: MetricSpec): string {
  const of = resource ?? containerResource
  return `${of?.name} ${of?.target.averageValue === undefined ? 'utilization' : 'usage'}`
}

async function ofResource(
  { type }: MetricSpec,
  { name, target }: { name: string; target: MetricTarget },
  input: MetricsInput,
  container?: string,
): Promise<MetricProposal> {
  const { client, autoscaler, selector, pods } = input
  const namespace = autoscaler.metadata.namespace ?? ''
  const what = { namespace, selector, resource: name, ...(container === undefined ? {} : { container }) }
  const metrics = await resourceUsage(client, what).catch((error: unknown) => {
    throw new Error(`unable to get metrics for resource ${name}: ${messageOf(error)}`)
  })
  const replicaInput = replicaInputOf(input, metrics, name === 'cpu')
  const member = type === 'Resource' ? 'resource' : 'containerResource'
  const status = (current: object) =>
    ({ type, [member]: { name, ...(container === undefined ? {} : { container }), current } }) as MetricStatus
  if (target.averageUtilization === undefined) {
    const { replicas, average } = replicasByAverage(replicaInput, quantityMilliValue(target.averageValue))
    return { replicas, name: `${name} resource`, status: status({ averageValue: milliText(average, name) }) }
  }
  const requests = new Map(pods.map((pod) => [pod.metadata.name ?? '', requestOf(pod, name, container)]))
  const { replicas, average, utilization } = replicasByUtilization(replicaInput, requests, target.averageUtilization)
  const current = { averageValue: milliText(average, name), averageUtilization: utilization }
  const kind = type === 'Resource' ? 'resource' : 'container resource'
  return { replicas, name: `${name} ${kind} utilization (percentage of request)`, status: status(current) }
}

async function ofPods({ metric, target }: NonNullable<MetricSpec['pods']>, input: MetricsInput): Promise<MetricProposal> {
  const { client, autoscaler, selector } = input
  const namespace = autoscaler.metadata.namespace ?? ''
  const metrics = await podsMetric(client, {
    namespace,
    selector,
    metric: metric.name,
    ...(metric.selector ? { metricSelector: metric.selector } : {}),
  }).catch((error: unknown) => {
    throw new Error(`unable to get metric ${metric.name}: ${messageOf(error)}`)
  })
  const { replicas, average } = replicasByAverage(replicaInputOf(input, metrics, false), quantityMilliValue(target.averageValue))
  return {
    replicas,
    name: `pods metric ${metric.name}`,
    status: { type: 'Pods', pods: { metric, current: { averageValue: milliText(average) } } },
  }
}

async function ofObject(
  { describedObject, metric, target }: NonNullable<MetricSpec['object']>,
  input: MetricsInput,
): Promise<MetricProposal> {
  const namespace = input.autoscaler.metadata.namespace ?? ''
  const use = await objectMetric(input.client, {
    namespace,
    object: describedObject,
    metric: metric.name,
    resource: await input.resourceOf(describedObject.apiVersion ?? 'v1', describedObject.kind),
    ...(metric.selector ? { metricSelector: metric.selector } : {}),
  }).catch((error: unknown) => {
    const { kind, name } = describedObject
    throw new Error(`unable to get metric ${metric.name}: ${messageOf(error)} on ${kind} ${namespace}/${name}`)
  })
  const { replicas, current } = replicasForSharedMetric(use, target, input)
  return {
    replicas,
    name: `${describedObject.kind} metric ${metric.name}`,
    status: { type: 'Object', object: { describedObject, metric, current } },
  }
}

async function ofExternal({ metric, target }: NonNullable<MetricSpec['external']>, input: MetricsInput): Promise<MetricProposal> {
  const namespace = input.autoscaler.metadata.namespace ?? ''
  const selector = selectorText(metric.selector)
  const use = await externalMetric(input.client, {
    namespace,
    metric: metric.name,
    ...(metric.selector ? { metricSelector: metric.selector } : {}),
  }).catch((error: unknown) => {
    throw new Error(`unable to get external metric ${namespace}/${metric.name}/${selector}: ${messageOf(error)}`)
  })
  const { replicas, current } = replicasForSharedMetric(use, target, input)
  return { replicas, name: `external metric ${metric.name}(${selector})`, status: { type: 'External', external: { metric, current } } }
}

/** Computes the replicas for an Object or External metric, whose target is either a total value or an average per pod. */
function replicasForSharedMetric(use: number, target: MetricTarget, { current, statusReplicas, pods, tolerance }: MetricsInput) {
  if (target.averageValue !== undefined) {
    const each = quantityMilliValue(target.averageValue)
    const ratio = use / (each * statusReplicas)
    const isNear = statusReplicas > 0 && isWithin(tolerance, ratio)
    const average = milliText(statusReplicas > 0 ? Math.ceil(use / statusReplicas) : 0)
    return { replicas: isNear ? statusReplicas : Math.ceil(use / each), current: { averageValue: average } }
  }
  const ratio = use / quantityMilliValue(target.value)
  return { replicas: replicasByValue({ current, tolerance, pods }, ratio), current: { value: milliText(use) } }
}

function replicaInputOf(
  { current, pods, readiness, tolerance, nowMs }: MetricsInput,
  metrics: ReplicaInput['metrics'],
  isCpu: boolean,
): ReplicaInput {
  return { current, pods, metrics, isCpu, readiness, tolerance, nowMs }
}

/** Memory is shown in Mi, as metrics-server does. */
function milliText(value: number, resource?: string): string {
  return formatAmount({ nanos: BigInt(Math.round(value)) * 1_000_000n, format: resource === 'memory' ? 'binary' : 'decimal' })
}
