/** HorizontalPodAutoscalers, in the form of autoscaling/v2. */
import type { HorizontalPodAutoscaler, HPAScalingRules, MetricIdentifier, MetricSpec, MetricTarget } from '../../types/autoscaling-v2.js'
import { amountOf } from '../../resource-usage/amount.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel, mustBePathSegment } from '../names.js'
import { validateContainerResourceName } from '../resources.js'

const windowSecondsMax = 3600
const periodSecondsMax = 1800
const selections = new Set(['Disabled', 'Max', 'Min'])
const policyTypes = new Set(['Percent', 'Pods'])
const sources = {
  ContainerResource: 'containerResource',
  External: 'external',
  Object: 'object',
  Pods: 'pods',
  Resource: 'resource',
} as const
const targetTypes = new Set(['AverageValue', 'Utilization', 'Value'])

function validateAutoscaler(errors: FieldErrors, { spec }: HorizontalPodAutoscaler, old?: HorizontalPodAutoscaler): void {
  const { minReplicas, maxReplicas = 0, metrics = [], behavior } = spec ?? {}
  errors.nonNegative('spec.minReplicas', minReplicas)
  if (maxReplicas === 0) errors.required('spec.maxReplicas', 'must be set and greater than 0')
  else if (maxReplicas < 0) errors.invalid('spec.maxReplicas', maxReplicas, 'must be greater than or equal to 1')
  if (minReplicas !== undefined && maxReplicas < minReplicas)
    errors.invalid('spec.maxReplicas', maxReplicas, 'must be greater than or equal to `minReplicas`')
  const target = spec?.scaleTargetRef ?? { kind: '', name: '' }
  const before = old?.spec?.scaleTargetRef
  const isKnown = before?.kind === target.kind && before.apiVersion === target.apiVersion
  validateReference(errors, 'spec.scaleTargetRef', target, isKnown ? 'any' : target.kind === 'ReplicationController' ? 'valid' : 'grouped')
  for (const [i, metric] of metrics.entries()) validateMetric(errors, `spec.metrics[${i}]`, metric)
  validateContainerResources(errors, metrics, old?.spec?.metrics)
  if (minReplicas === 0 && !metrics.some(({ type }) => type === 'Object' || type === 'External'))
    errors.forbidden('spec.metrics', 'must specify at least one Object or External metric to support scaling to zero replicas')
  if (behavior?.scaleUp) validateScaling(errors, 'spec.behavior.scaleUp', behavior.scaleUp)
  if (behavior?.scaleDown) validateScaling(errors, 'spec.behavior.scaleDown', behavior.scaleDown)
}

/** An autoscaler that an earlier release stored may keep its resource names. */
function validateContainerResources(errors: FieldErrors, metrics: readonly MetricSpec[], old: readonly MetricSpec[] = []): void {
  const stored = new Set(old.map(({ containerResource }) => containerResource?.name))
  for (const [i, { object, external, pods, resource, containerResource }] of metrics.entries()) {
    const name = containerResource?.name
    if (name && !stored.has(name) && !(object || external || pods || resource))
      validateContainerResourceName(errors, `spec.metrics[${i}].containerResource.name`, name)
  }
}

/** A scale target needs an API group, unless it is a ReplicationController. */
type ApiVersionRule = 'any' | 'valid' | 'grouped'

function validateReference(
  errors: FieldErrors,
  path: string,
  ref: { kind?: string; name?: string; apiVersion?: string },
  rule: ApiVersionRule = 'valid',
): void {
  validateSegment(errors, `${path}.kind`, ref.kind)
  validateSegment(errors, `${path}.name`, ref.name)
  const parts = (ref.apiVersion ?? '').split('/')
  if (rule === 'any') return
  if (parts.length > 2) errors.invalid(`${path}.apiVersion`, ref.apiVersion, 'unexpected GroupVersion string')
  else if (rule === 'grouped' && (parts.length < 2 || !parts[0]))
    errors.invalid(`${path}.apiVersion`, ref.apiVersion ?? '', 'must specify API group')
}

function validateSegment(errors: FieldErrors, path: string, text: string | undefined): void {
  if (!text) errors.required(path)
  else mustBePathSegment(errors, path, text)
}

function validateScaling(errors: FieldErrors, path: string, rules: HPAScalingRules): void {
  const { stabilizationWindowSeconds: window, selectPolicy, policies = [], tolerance } = rules
  errors.nonNegative(`${path}.stabilizationWindowSeconds`, window)
  if (window !== undefined && window > windowSecondsMax)
    errors.invalid(`${path}.stabilizationWindowSeconds`, window, `must be less than or equal to ${windowSecondsMax}`)
  errors.optionalWord(`${path}.selectPolicy`, selectPolicy, selections)
  if (tolerance !== undefined && amountOf(tolerance).nanos < 0n)
    errors.invalid(`${path}.tolerance`, tolerance, 'must be greater than or equal to 0')
  if (policies.length === 0) errors.required(`${path}.policies`, 'must specify at least one Policy')
  for (const [i, { type, value = 0, periodSeconds = 0 }] of policies.entries()) {
    const at = `${path}.policies[${i}]`
    if (!policyTypes.has(type)) errors.notSupported(`${at}.type`, type, policyTypes)
    if (value <= 0) errors.invalid(`${at}.value`, value, 'must be greater than zero')
    if (periodSeconds <= 0) errors.invalid(`${at}.periodSeconds`, periodSeconds, 'must be greater than zero')
    if (periodSeconds > periodSecondsMax)
      errors.invalid(`${at}.periodSeconds`, periodSeconds, `must be less than or equal to ${periodSecondsMax}`)
  }
}

function validateMetric(errors: FieldErrors, path: string, metric: MetricSpec): void {
  const { type = '' } = metric
  if (type === '') errors.required(`${path}.type`, 'must specify a metric source type')
  const own = Object.hasOwn(sources, type) ? sources[type as keyof typeof sources] : undefined
  if (!own) errors.notSupported(`${path}.type`, type, Object.keys(sources))
  // If several sources are set, only the first in this order is validated.
  const present = (['object', 'external', 'pods', 'resource', 'containerResource'] as const).filter((name) => metric[name])
  validateFirstSource(errors, path, present[0] ? { [present[0]]: metric[present[0]] } : {})
  // Upstream reports an unknown type a second time here.
  if (!own) errors.notSupported(`${path}.type`, type, Object.keys(sources))
  else if (!metric[own]) errors.required(`${path}.${own}`, 'must populate information for the given metric source')
  if (present.length > 1)
    for (const name of present) if (name !== own) errors.forbidden(`${path}.${name}`, 'must populate the given metric source only')
}

function validateFirstSource(errors: FieldErrors, path: string, source: Partial<MetricSpec>): void {
  const { object, pods, resource, containerResource, external } = source
  if (object) {
    validateReference(errors, `${path}.object.describedObject`, object.describedObject ?? {})
    validateSource(errors, `${path}.object`, object)
    validateEither(errors, `${path}.object.target`, object.target, false)
  }
  if (external) {
    validateSource(errors, `${path}.external`, external)
    validateEither(errors, `${path}.external.target`, external.target, true)
  }
  if (pods) {
    validateSource(errors, `${path}.pods`, pods)
    if (pods.target?.averageValue === undefined)
      errors.required(`${path}.pods.target.averageValue`, 'must specify a positive target averageValue')
  }
  if (resource) validateResource(errors, `${path}.resource`, resource)
  if (containerResource) {
    const { container } = containerResource
    if (container) mustBeLabel(errors, `${path}.containerResource.container`, container)
    else errors.required(`${path}.containerResource.container`, 'must specify a container')
    validateResource(errors, `${path}.containerResource`, containerResource)
  }
}

function validateSource(errors: FieldErrors, path: string, { metric, target }: { metric?: MetricIdentifier; target?: MetricTarget }): void {
  validateSegment(errors, `${path}.metric.name`, metric?.name)
  validateTarget(errors, `${path}.target`, target)
}

function validateTarget(errors: FieldErrors, path: string, target: MetricTarget | undefined): void {
  const { type, value, averageValue, averageUtilization } = target ?? {}
  if (!type) errors.required(`${path}.type`, 'must specify a metric target type')
  if (!targetTypes.has(type ?? '')) errors.invalid(`${path}.type`, type ?? '', 'must be either Utilization, Value, or AverageValue')
  if (value !== undefined && amountOf(value).nanos <= 0n) errors.invalid(`${path}.value`, value, 'must be positive')
  if (averageValue !== undefined && amountOf(averageValue).nanos <= 0n)
    errors.invalid(`${path}.averageValue`, averageValue, 'must be positive')
  if (averageUtilization !== undefined && averageUtilization < 1)
    errors.invalid(`${path}.averageUtilization`, averageUtilization, 'must be greater than 0')
}

function validateEither(errors: FieldErrors, path: string, target: MetricTarget | undefined, exclusive: boolean): void {
  if (target?.value === undefined && target?.averageValue === undefined)
    errors.required(
      `${path}.averageValue`,
      exclusive ? 'must set either a target value for metric or a per-pod target' : 'must set either a target value or averageValue',
    )
  else if (exclusive && target.value !== undefined && target.averageValue !== undefined)
    errors.forbidden(`${path}.value`, 'may not set both a target value for metric and a per-pod target')
}

function validateResource(errors: FieldErrors, path: string, { name, target }: { name?: string; target?: MetricTarget }): void {
  if (!name) errors.required(`${path}.name`, 'must specify a resource name')
  validateTarget(errors, `${path}.target`, target)
  const { averageUtilization, averageValue } = target ?? {}
  if (averageUtilization === undefined && averageValue === undefined)
    errors.required(`${path}.target.averageUtilization`, 'must set either a target raw value or a target utilization')
  else if (averageUtilization !== undefined && averageValue !== undefined)
    errors.forbidden(`${path}.target.averageValue`, 'may not set both a target raw value and a target utilization')
}

export const horizontalPodAutoscalerRules: KindRules<HorizontalPodAutoscaler> = {
  create: (errors, autoscaler) => validateAutoscaler(errors, autoscaler),
  update: validateAutoscaler,
  status(errors, { status }) {
    for (const [i, { observedGeneration }] of (status?.conditions ?? []).entries())
      errors.nonNegative(`status.conditions[${i}].observedGeneration`, observedGeneration)
    errors.nonNegative('status.currentReplicas', status?.currentReplicas)
    errors.nonNegative('status.desiredReplicas', status?.desiredReplicas)
  },
}
