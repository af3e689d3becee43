/**
 * Validates the arguments of the scheduler's plugins with upstream's rules. The types of the values must have been checked against the
 * file's shape. Unlike upstream, a scoring strategy may omit its type, which then is LeastAllocated.
 */
import { repeatedIndexes } from '../../api/lists.js'
import { describeFieldError } from '../../api/status.js'
import type { NodeSelectorTerm } from '../../api/types/core-v1.js'
import { FieldErrors } from '../../api/validation/field-errors.js'
import { mustBeQualified } from '../../api/validation/names.js'
import { validateNodeSelectorTerm } from '../../api/validation/selectors.js'
import { parseDurationMs } from '../../base/duration.js'
import type { InterPodAffinityArgs } from '../plugins/inter-pod-affinity/inter-pod-affinity.js'
import type { NodeAffinityArgs } from '../plugins/node-affinity/node-affinity.js'
import type { BalancedAllocationArgs } from '../plugins/node-resources/balanced-allocation.js'
import type { NodeResourcesFitArgs } from '../plugins/node-resources/fit.js'
import type { ScoringStrategy, ShapePoint } from '../plugins/node-resources/scoring.js'
import type { PodTopologySpreadArgs } from '../plugins/pod-topology-spread/constraints.js'
import type { VolumeBindingArgs } from '../plugins/volume-binding/volume-binding.js'

type Args = Readonly<Record<string, unknown>>

export interface PluginConfig {
  readonly name: string
  readonly args?: Args
}

const validators = new Map<string, (errors: FieldErrors, path: string, args: Args) => void>([
  ['DefaultPreemption', validatePreemption],
  ['DynamicResources', validateDynamicResources],
  ['InterPodAffinity', validateInterPodAffinity],
  ['NodeAffinity', validateNodeAffinity],
  ['NodeResourcesBalancedAllocation', validateBalancedAllocation],
  ['NodeResourcesFit', validateFit],
  ['PodTopologySpread', validateTopologySpread],
  ['VolumeBinding', validateVolumeBinding],
])

const strategyTypes = new Set(['LeastAllocated', 'MostAllocated', 'RequestedToCapacityRatio'])
const defaultingTypes = new Set(['System', 'List'])
const scheduleActions = new Set(['DoNotSchedule', 'ScheduleAnyway'])

/** Returns a message for each invalid field in a profile's `pluginConfig`. */
export function pluginConfigErrors(path: string, configs: readonly PluginConfig[]): string[] {
  return FieldErrors.collect((errors) => {
    const names = configs.map(({ name }) => name)
    for (const i of repeatedIndexes(names)) errors.duplicate(`${path}[${i}]`, names[i])
    for (const [i, { name, args = {} }] of configs.entries()) {
      const validate = validators.get(name)
      if (!validate) continue
      if (args.kind && args.kind !== `${name}Args`) errors.notSupported(`${path}[${i}].args.kind`, args.kind, [`${name}Args`])
      validate(errors, `${path}[${i}].args`, args)
    }
  }).map((error) => describeFieldError(error, true))
}

function validatePreemption(
  errors: FieldErrors,
  path: string,
  args: { minCandidateNodesPercentage?: number; minCandidateNodesAbsolute?: number },
): void {
  errors.between(`${path}.minCandidateNodesPercentage`, args.minCandidateNodesPercentage, 0, 100)
  errors.nonNegative(`${path}.minCandidateNodesAbsolute`, args.minCandidateNodesAbsolute)
  if (args.minCandidateNodesPercentage === 0 && args.minCandidateNodesAbsolute === 0)
    errors.invalid(`${path}.minCandidateNodesPercentage`, 0, 'must be positive if minCandidateNodesAbsolute is 0')
}

function validateDynamicResources(errors: FieldErrors, path: string, args: { filterTimeout?: string; bindingTimeout?: string }): void {
  const { filterTimeout, bindingTimeout } = args
  if (filterTimeout && (parseDurationMs(filterTimeout) ?? 0) < 0)
    errors.invalid(`${path}.filterTimeout`, filterTimeout, 'must not be negative')
  if (bindingTimeout && (parseDurationMs(bindingTimeout) ?? 0) < 1_000)
    errors.invalid(`${path}.bindingTimeout`, bindingTimeout, 'must be at least 1 second')
}

function validateInterPodAffinity(errors: FieldErrors, path: string, { hardPodAffinityWeight }: InterPodAffinityArgs): void {
  errors.between(`${path}.hardPodAffinityWeight`, hardPodAffinityWeight, 0, 100)
}

function validateNodeAffinity(errors: FieldErrors, path: string, { addedAffinity = {} }: NodeAffinityArgs): void {
  const required = 'requiredDuringSchedulingIgnoredDuringExecution'
  const preferred = 'preferredDuringSchedulingIgnoredDuringExecution'
  for (const [i, term] of (addedAffinity[required]?.nodeSelectorTerms ?? []).entries())
    validateTerm(errors, `${path}.addedAffinity.${required}.nodeSelectorTerms[${i}]`, term)
  for (const [i, { weight, preference = {} }] of (addedAffinity[preferred] ?? []).entries())
    if (weight) validateTerm(errors, `${path}.addedAffinity.${preferred}[${i}].preference`, preference)
}

function validateTerm(errors: FieldErrors, path: string, term: NodeSelectorTerm): void {
  validateNodeSelectorTerm(errors, path, term)
  for (const [i, { operator, values: [value] = [] }] of (term.matchExpressions ?? []).entries())
    if ((operator === 'Gt' || operator === 'Lt') && value !== undefined && !/^\d+$/.test(value))
      errors.invalid(`${path}.matchExpressions[${i}].values[0]`, value, `must be an integer for the operator ${operator}`)
}

function validateBalancedAllocation(errors: FieldErrors, path: string, { resources = [] }: BalancedAllocationArgs): void {
  const names = resources.map(({ name }) => name)
  for (const i of repeatedIndexes(names)) errors.duplicate(`${path}.resources[${i}].name`, names[i])
  for (const [i, { weight }] of resources.entries())
    if (weight && weight !== 1) errors.invalid(`${path}.resources[${i}].weight`, weight, 'must be 1')
}

function validateFit(errors: FieldErrors, path: string, args: NodeResourcesFitArgs): void {
  const { ignoredResources = [], ignoredResourceGroups = [], scoringStrategy = {} } = args
  for (const [i, name] of ignoredResources.entries()) mustBeQualified(errors, `${path}.ignoredResources[${i}]`, name)
  for (const [i, group] of ignoredResourceGroups.entries()) {
    const at = `${path}.ignoredResourceGroups[${i}]`
    if (group.includes('/')) errors.invalid(at, group, 'must not contain "/"')
    else mustBeQualified(errors, at, group)
  }
  validateStrategy(errors, `${path}.scoringStrategy`, scoringStrategy)
}

function validateStrategy(errors: FieldErrors, path: string, { type, resources = [], requestedToCapacityRatio }: ScoringStrategy): void {
  errors.optionalWord(`${path}.type`, type, strategyTypes)
  for (const [i, { weight }] of resources.entries()) errors.between(`${path}.resources[${i}].weight`, weight || 1, 1, 100)
  const at = `${path}.requestedToCapacityRatio`
  if (type === 'RequestedToCapacityRatio') {
    const shape = requestedToCapacityRatio?.shape ?? []
    if (shape.length === 0) errors.required(`${at}.shape`, 'must have at least one point')
    validateCurve(errors, `${at}.shape`, shape)
  } else if (requestedToCapacityRatio) errors.forbidden(at, 'needs the type RequestedToCapacityRatio')
}

function validateCurve(errors: FieldErrors, path: string, shape: readonly ShapePoint[]): void {
  let previous = Number.NEGATIVE_INFINITY
  for (const [i, { utilization = 0, score }] of shape.entries()) {
    if (utilization <= previous) errors.invalid(`${path}[${i}].utilization`, utilization, 'must be greater than that of the previous point')
    errors.between(`${path}[${i}].utilization`, utilization, 0, 100)
    errors.between(`${path}[${i}].score`, score, 0, 10)
    previous = utilization
  }
}

function validateTopologySpread(
  errors: FieldErrors,
  path: string,
  { defaultingType, defaultConstraints = [] }: PodTopologySpreadArgs,
): void {
  const type = defaultingType || 'System'
  errors.word(`${path}.defaultingType`, type, defaultingTypes)
  if (type === 'System' && defaultConstraints.length > 0)
    errors.invalid(`${path}.defaultingType`, type, 'must be "List" if defaultConstraints is set')
  for (const [i, { maxSkew = 0, topologyKey, whenUnsatisfiable, labelSelector }] of defaultConstraints.entries()) {
    const at = `${path}.defaultConstraints[${i}]`
    if (maxSkew <= 0) errors.invalid(`${at}.maxSkew`, maxSkew, 'must be greater than 0')
    if (topologyKey) mustBeQualified(errors, `${at}.topologyKey`, topologyKey)
    else errors.required(`${at}.topologyKey`)
    errors.word(`${at}.whenUnsatisfiable`, whenUnsatisfiable, scheduleActions)
    if (labelSelector) errors.forbidden(`${at}.labelSelector`, "the selector comes from each pod's Services and controller")
  }
  const pairs = defaultConstraints.map(({ topologyKey, whenUnsatisfiable }) => `{${topologyKey}, ${whenUnsatisfiable}}`)
  for (const i of repeatedIndexes(pairs)) errors.duplicate(`${path}.defaultConstraints[${i}]`, pairs[i])
}

function validateVolumeBinding(errors: FieldErrors, path: string, { bindTimeoutSeconds, shape = [] }: VolumeBindingArgs): void {
  errors.nonNegative(`${path}.bindTimeoutSeconds`, bindTimeoutSeconds)
  validateCurve(errors, `${path}.shape`, shape)
}
