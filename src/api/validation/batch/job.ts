/** Jobs (batch/v1). */
import type { Job, JobSpec } from '../../types/batch-v1.js'
import type { PodSpec } from '../../types/core-v1.js'
import { immutableField, isValidSelector, validateSelectorMatch } from '../core/workload-template.js'
import { workloadNameWarnings } from '../core/pod-warnings.js'
import { inheritedFrom, ratchetOf } from '../core/pod-template.js'
import { labelSelectorOf } from '../../selectors/label.js'
import { sameJson } from '../../same-json.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { schedulingAnnotations } from '../../scheduling-annotations.js'
import { immutableAnnotations, validateDelegation } from '../scheduling/delegation.js'
import { isLabel } from '../names.js'
import { isEmptySelector, validateLabelSelector } from '../selectors.js'
import { isIndexed, validateJobSpec, jobWarnings } from './job-spec.js'
import { validateJobStatus, isTrue } from './job-status.js'

const empty = { template: {} } as JobSpec

function validateJob(errors: FieldErrors, job: Job, old?: Job): void {
  const { spec = empty } = job
  if (!old && spec.manualSelector !== true && spec.selector) validateGeneratedSelector(errors, job)
  validateWholeSpec(errors, job, old)
  if (old) immutableAnnotations(errors, schedulingAnnotations, job, old)
  else validateDelegation(errors, 'metadata', job)
  validateHostName(errors, job)
}

function validateWholeSpec(errors: FieldErrors, { metadata, spec = empty }: Job, old: Job | undefined): void {
  const { selector } = spec
  validateJobSpec(errors, 'spec', spec, old ? ratchetOf(old.spec?.template?.spec) : inheritedFrom('CronJob', metadata))
  if (!selector) errors.required('spec.selector')
  else validateLabelSelector(errors, 'spec.selector', selector)
  if (!selector || !isEmptySelector(selector)) validateSelectorMatch(errors, 'spec.template', selector, spec.template)
}

/** The hostname of an Indexed Job's last pod must be a DNS label. */
function validateHostName(errors: FieldErrors, { metadata, spec = empty }: Job): void {
  const { completions = 0 } = spec
  if (isIndexed(spec) && completions > 0 && !isLabel(`${metadata.name}-${completions - 1}`))
    errors.invalid('metadata.name', metadata.name, 'will not able to create pod with invalid DNS label')
}

/** Without manualSelector, the selector and labels must be the generated ones, which match only this Job's pods. */
function validateGeneratedSelector(errors: FieldErrors, { metadata, spec = empty }: Job): void {
  const { uid = '', name = '' } = metadata
  const prefixed = { 'batch.kubernetes.io/controller-uid': uid, 'batch.kubernetes.io/job-name': name }
  const expected = { 'controller-uid': uid, 'job-name': name, ...prefixed }
  const labels = spec.template?.metadata?.labels ?? {}
  for (const [key, value] of Object.entries(expected)) {
    const path = `spec.template.metadata.labels[${key}]`
    if (labels[key] === undefined) errors.required(path, `must be '${value}'`)
    else if (labels[key] !== value) errors.invalid(path, labels, `must be '${value}'`)
  }
  if (isValidSelector(spec.selector) && !labelSelectorOf(spec.selector).matches(expected))
    errors.invalid('spec.selector', spec.selector, '`selector` not auto-generated')
}

function validateJobUpdate(errors: FieldErrors, job: Job, old: Job): void {
  validateJob(errors, job, old)
  const [spec, before] = [job.spec ?? empty, old.spec ?? empty]
  completionsUpdate(errors, spec, before)
  immutableField(errors, 'spec.selector', spec.selector, before.selector)
  templateUpdate(errors, job, old)
  for (const name of ['completionMode', 'podFailurePolicy', 'backoffLimitPerIndex', 'managedBy', 'successPolicy'] as const)
    immutableField(errors, `spec.${name}`, spec[name], before[name])
}

/** KEP-3715: an indexed Job is resized by completions and parallelism together. */
function completionsUpdate(errors: FieldErrors, spec: JobSpec, old: JobSpec): void {
  if (spec.completions === old.completions) return
  if (!isIndexed(spec)) return immutableField(errors, 'spec.completions', spec.completions, old.completions)
  if (spec.completions !== undefined && spec.completions !== spec.parallelism)
    errors.invalid('spec.completions', spec.completions, 'can only be modified in tandem with spec.parallelism')
}

/** The placement and resources of a suspended Job can change before it starts, or after its controller has suspended it (KEP-2926). */
function templateUpdate(errors: FieldErrors, job: Job, old: Job): void {
  const [now, before] = [job.spec?.template, old.spec?.template]
  const isAtRest = old.status?.startTime === undefined || isTrue(old, 'Suspended')
  const suspended = old.spec?.suspend === true && isAtRest && (old.status?.active ?? 0) === 0
  if (!suspended) return immutableField(errors, 'spec.template', now, before)
  immutableField(errors, 'spec.template.spec', maskDirectives(now?.spec, before?.spec), before?.spec)
}

function maskDirectives(now: PodSpec | undefined, before: PodSpec | undefined): PodSpec | undefined {
  if (!now || !before) return now
  const { nodeSelector, tolerations, schedulingGates } = before
  const { nodeAffinity: _, ...others } = now.affinity ?? {}
  const nodeAffinity = before.affinity?.nodeAffinity
  const affinity = { ...others, ...(nodeAffinity ? { nodeAffinity } : {}) }
  const keepsAffinity = Object.keys(affinity).length > 0 || before.affinity !== undefined
  const withOldResources = (kind: 'containers' | 'initContainers') =>
    now[kind]?.map((container, i) => {
      const old = before[kind]?.[i]
      return old?.name === container.name ? { ...container, ...({ resources: old.resources } as object) } : container
    })
  return {
    ...now,
    nodeSelector,
    tolerations,
    schedulingGates,
    affinity: keepsAffinity ? affinity : undefined,
    containers: withOldResources('containers'),
    initContainers: withOldResources('initContainers'),
  } as PodSpec
}

export const jobRules: KindRules<Job> = {
  create: (errors, job) => validateJob(errors, job),
  update: validateJobUpdate,
  status(errors, job, old) {
    immutableAnnotations(errors, schedulingAnnotations, job, old)
    validateJobStatus(errors, job, old)
  },
  warnings({ metadata, spec }, old) {
    if (old && sameJson(spec, old.spec)) return []
    return [...(old ? [] : workloadNameWarnings(metadata.name)), ...jobWarnings('spec', spec)]
  },
}
