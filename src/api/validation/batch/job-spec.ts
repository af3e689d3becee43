/** Validates the spec of a Job or Job template (batch/v1). */
import { repeatedIndexes } from '../../lists.js'
import type { JobSpec, PodFailurePolicy, PodFailurePolicyRule, SuccessPolicy } from '../../types/batch-v1.js'
import { validateTemplate } from '../core/pod-template.js'
import { templateWarnings } from '../core/pod-warnings.js'
import type { PodSpecOptions } from '../core/pod-spec.js'
import type { FieldErrors } from '../field-errors.js'
import { domainPrefixedPathErrors } from '../name-errors.js'
import { isDomainPrefixedPath, mustBeQualified, utf8Length } from '../names.js'
import { countIndexes } from './indexes.js'

const completionModes = new Set(['Indexed', 'NonIndexed'])
const replacementPolicies = new Set(['Failed', 'TerminatingOrFailed'])
const failureActions = new Set(['Count', 'FailIndex', 'FailJob', 'Ignore'])
const exitOperators = new Set(['In', 'NotIn'])
const conditionStatuses = new Set(['False', 'True', 'Unknown'])
const podRestartPolicies = ['Never', 'OnFailure']
/** Above this many completions, stricter per-index limits apply. */
const completionsSoftMax = 100_000
const highCompletionsMax = 10_000
const rulesMax = 20
const exitCodesMax = 255
const indexesBytesMax = 64 * 1024
const managedByLengthMax = 63

export const isIndexed = (spec: JobSpec): boolean => spec.completionMode === 'Indexed'

export function validateJobSpec(errors: FieldErrors, path: string, spec: JobSpec, options: PodSpecOptions = {}): void {
  for (const name of ['parallelism', 'completions', 'activeDeadlineSeconds', 'backoffLimit', 'ttlSecondsAfterFinished'] as const)
    errors.nonNegative(`${path}.${name}`, spec[name])
  validatePerIndex(errors, path, spec)
  validateCompletion(errors, path, spec)
  if (spec.podFailurePolicy) validateFailurePolicy(errors, `${path}.podFailurePolicy`, spec.podFailurePolicy, spec)
  if (spec.successPolicy) {
    if (isIndexed(spec)) validateSuccessPolicy(errors, `${path}.successPolicy`, spec.successPolicy, spec.completions ?? 0)
    else errors.invalid(`${path}.successPolicy`, spec.successPolicy, 'requires indexed completion mode')
  }
  if (spec.podReplacementPolicy !== undefined) {
    const known = spec.podFailurePolicy ? new Set(['Failed']) : replacementPolicies
    if (!known.has(spec.podReplacementPolicy)) errors.notSupported(`${path}.podReplacementPolicy`, spec.podReplacementPolicy, known)
  }
  validateManagedBy(errors, `${path}.managedBy`, spec.managedBy)
  validateTemplate(errors, `${path}.template`, spec.template, options)
  validateRestartPolicy(errors, `${path}.template.spec.restartPolicy`, spec)
}

/** A Job's pods must terminate, so Always is invalid. Because it is the default, it is reported as missing. */
function validateRestartPolicy(errors: FieldErrors, path: string, { template, podFailurePolicy }: JobSpec): void {
  const policy = template?.spec?.restartPolicy ?? ''
  if (policy === '' || policy === 'Always') errors.required(path, 'valid values: "OnFailure", "Never"')
  else if (!podRestartPolicies.includes(policy)) errors.notSupported(path, policy, podRestartPolicies)
  else if (podFailurePolicy && policy !== 'Never')
    errors.invalid(path, policy, 'only "Never" is supported when podFailurePolicy is specified')
}

function validatePerIndex(errors: FieldErrors, path: string, spec: JobSpec): void {
  const { backoffLimitPerIndex, maxFailedIndexes, completions = Infinity } = spec
  errors.nonNegative(`${path}.backoffLimitPerIndex`, backoffLimitPerIndex)
  if (maxFailedIndexes !== undefined) {
    errors.nonNegative(`${path}.maxFailedIndexes`, maxFailedIndexes)
    if (backoffLimitPerIndex === undefined) errors.required(`${path}.backoffLimitPerIndex`, 'when maxFailedIndexes is specified')
    if (isIndexed(spec) && maxFailedIndexes > completions)
      errors.invalid(`${path}.maxFailedIndexes`, maxFailedIndexes, 'must be less than or equal to completions')
    if (isIndexed(spec) && maxFailedIndexes > completionsSoftMax)
      errors.invalid(`${path}.maxFailedIndexes`, maxFailedIndexes, `must be less than or equal to ${completionsSoftMax}`)
  }
  if ((spec.completionMode ?? 'NonIndexed') !== 'NonIndexed') return
  for (const name of ['backoffLimitPerIndex', 'maxFailedIndexes'] as const)
    if (spec[name] !== undefined) errors.invalid(`${path}.${name}`, spec[name], 'requires indexed completion mode')
}

function validateCompletion(errors: FieldErrors, path: string, spec: JobSpec): void {
  const { completionMode, completions, parallelism = 0, backoffLimitPerIndex, maxFailedIndexes } = spec
  if (completionMode === undefined) return
  if (!completionModes.has(completionMode)) errors.notSupported(`${path}.completionMode`, completionMode, completionModes)
  if (!isIndexed(spec)) return
  if (completions === undefined) errors.required(`${path}.completions`, 'when completion mode is Indexed')
  if (parallelism > completionsSoftMax)
    errors.invalid(
      `${path}.parallelism`,
      parallelism,
      `must be less than or equal to ${completionsSoftMax} when completion mode is Indexed`,
    )
  if (backoffLimitPerIndex === undefined || (completions ?? 0) <= completionsSoftMax) return
  if (maxFailedIndexes === undefined)
    errors.required(`${path}.maxFailedIndexes`, `must be specified when completions is above ${completionsSoftMax}`)
  else if (maxFailedIndexes > highCompletionsMax)
    errors.invalid(
      `${path}.maxFailedIndexes`,
      maxFailedIndexes,
      `must be less than or equal to ${highCompletionsMax} when completions are above ${completionsSoftMax} and used with backoff limit per index`,
    )
  if (parallelism > highCompletionsMax)
    errors.invalid(
      `${path}.parallelism`,
      parallelism,
      `must be less than or equal to ${highCompletionsMax} when completions are above ${completionsSoftMax} and used with backoff limit per index`,
    )
}

function validateManagedBy(errors: FieldErrors, path: string, managedBy: string | undefined): void {
  if (managedBy === undefined) return
  if (managedBy === '') return errors.required(path)
  for (const { value, detail } of isDomainPrefixedPath(managedBy) ? [] : domainPrefixedPathErrors(managedBy))
    errors.invalid(path, value, detail)
  if (managedBy.length > managedByLengthMax) errors.tooLong(path, managedByLengthMax)
}

function validateSuccessPolicy(errors: FieldErrors, path: string, policy: SuccessPolicy, completions: number): void {
  const rules = policy.rules ?? []
  if (rules.length === 0) errors.required(`${path}.rules`, 'at least one rules must be specified when the successPolicy is specified')
  if (rules.length > rulesMax) errors.tooMany(`${path}.rules`, rules.length, rulesMax)
  for (const [i, { succeededIndexes, succeededCount }] of rules.entries()) {
    const at = `${path}.rules[${i}]`
    if (succeededIndexes === undefined && succeededCount === undefined) {
      errors.required(at, 'at least one of succeededCount or succeededIndexes must be specified')
      continue
    }
    let indexes: number | undefined = Infinity
    if (succeededIndexes !== undefined) {
      if (utf8Length(succeededIndexes) > indexesBytesMax) errors.tooLong(`${at}.succeededIndexes`, indexesBytesMax)
      indexes = countIndexes(succeededIndexes, completions)
      if (indexes === undefined)
        errors.invalid(
          `${at}.succeededIndexes`,
          succeededIndexes,
          'must be a comma-separated list of indexes or ranges in ascending order, each less than completions',
        )
    }
    if (succeededCount === undefined) continue
    errors.nonNegative(`${at}.succeededCount`, succeededCount)
    if (succeededCount > completions) errors.invalid(`${at}.succeededCount`, succeededCount, 'must be less than or equal to completions')
    if (succeededCount > (indexes ?? 0))
      errors.invalid(
        `${at}.succeededCount`,
        succeededCount,
        `must be less than or equal to ${indexes ?? 0} (the number of indexes in the specified succeededIndexes field)`,
      )
  }
}

function validateFailurePolicy(errors: FieldErrors, path: string, policy: PodFailurePolicy, spec: JobSpec): void {
  const rules = policy.rules ?? []
  if (rules.length > rulesMax) errors.tooMany(`${path}.rules`, rules.length, rulesMax)
  const { containers, initContainers } = spec.template?.spec ?? { containers: [] }
  const names = new Set([...(containers ?? []), ...(initContainers ?? [])].map(({ name }) => name))
  for (const [i, rule] of rules.entries()) validateFailureRule(errors, `${path}.rules[${i}]`, rule, spec, names)
}

function validateFailureRule(
  errors: FieldErrors,
  path: string,
  rule: PodFailurePolicyRule,
  spec: JobSpec,
  names: ReadonlySet<string>,
): void {
  const { action, onExitCodes, onPodConditions = [] } = rule
  if (action === 'FailIndex' && spec.backoffLimitPerIndex === undefined)
    errors.invalid(`${path}.action`, action, 'requires the backoffLimitPerIndex to be set')
  else errors.word(`${path}.action`, action, failureActions)
  if (onExitCodes) validateExitCodes(errors, `${path}.onExitCodes`, onExitCodes, names)
  if (onPodConditions.length > rulesMax) errors.tooMany(`${path}.onPodConditions`, onPodConditions.length, rulesMax)
  for (const [i, { type = '', status }] of onPodConditions.entries()) {
    const at = `${path}.onPodConditions[${i}]`
    mustBeQualified(errors, `${at}.type`, type)
    errors.word(`${at}.status`, status, conditionStatuses)
  }
  if (onExitCodes && onPodConditions.length > 0)
    errors.invalid(path, undefined, 'specifying both OnExitCodes and OnPodConditions is not supported')
  if (!onExitCodes && onPodConditions.length === 0)
    errors.invalid(path, undefined, 'specifying one of OnExitCodes and OnPodConditions is required')
}

function validateExitCodes(
  errors: FieldErrors,
  path: string,
  rule: NonNullable<PodFailurePolicyRule['onExitCodes']>,
  names: ReadonlySet<string>,
): void {
  const { operator, containerName } = rule
  const values = rule.values ?? []
  errors.word(`${path}.operator`, operator, exitOperators)
  if (containerName !== undefined && !names.has(containerName))
    errors.invalid(`${path}.containerName`, containerName, 'must be one of the container or initContainer names in the pod template')
  if (values.length === 0) errors.invalid(`${path}.values`, values, 'at least one value is required')
  else if (values.length > exitCodesMax) errors.tooMany(`${path}.values`, values.length, exitCodesMax)
  let ordered = true
  const repeated = repeatedIndexes(values)
  for (const [i, value] of values.entries()) {
    const at = `${path}.values[${i}]`
    if (operator === 'In' && value === 0) errors.invalid(at, value, 'must not be 0 for the In operator')
    if (repeated.has(i)) errors.duplicate(at, value)
    if (i > 0 && (values[i - 1] ?? 0) > value) ordered = false
  }
  if (!ordered) errors.invalid(`${path}.values`, values, 'must be ordered')
}

const manyIndexes =
  'In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, Kubernetes might not be able to track completedIndexes when a big number of indexes fail'

/** Warns about an Indexed Job that is so large that its status may not be able to track the indexes. */
export function jobWarnings(path: string, spec: JobSpec | undefined): string[] {
  const isTooMuch = spec && isIndexed(spec) && (spec.completions ?? 0) > completionsSoftMax && (spec.parallelism ?? 0) > highCompletionsMax
  return [...(isTooMuch ? [`${path}: ${manyIndexes}`] : []), ...templateWarnings(`${path}.template`, spec?.template)]
}
