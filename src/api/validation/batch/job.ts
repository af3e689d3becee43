/** Jobs (batch/v1). */
import type { Job, JobSpec } from '../../types/batch-v1.js'
import type { PodSpec } from '../../types/core-v1.js'
import { immutableField, isValidSelector, validateSelectorMatch } from '../core/workload-template.js'
import { workloadNameWarnings } from '../core/pod-warnings.js'
import { inheritedFrom, ratchetOf } from '../core/pod-template.js'
import { labelSelectorOf } from '../../selectors/label.js'
import { sameJson } from '../../same-json.js'
import { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { isLabel } from '../names.js'
import { isEmptySelector, labelSelectorFaults } from '../selectors.js'
import { isIndexed, jobSpecFaults, jobWarnings } from './job-spec.js'
import { jobStatusFaults, isTrue } from './job-status.js'

const empty = { template: {} } as JobSpec

function jobFaults(faults: FieldErrors, job: Job, old?: Job): void {
  const { spec = empty } = job
  if (spec.manualSelector !== true && spec.selector) generatedSelectorFaults(faults, job, old)
  const ofSpec = new FieldErrors()
  wholeSpecFaults(ofSpec, job, old)
  faults.addAll(ofSpec.list)
  hostNameFaults(faults, job)
  // Upstream validates the spec twice on update, so it reports each error twice.
  if (old) faults.addAll(ofSpec.list)
}

function wholeSpecFaults(faults: FieldErrors, { metadata, spec = empty }: Job, old: Job | undefined): void {
  const { selector } = spec
  jobSpecFaults(faults, 'spec', spec, old ? ratchetOf(old.spec?.template?.spec) : inheritedFrom('CronJob', metadata))
  if (!selector) faults.required('spec.selector')
  else labelSelectorFaults(faults, 'spec.selector', selector)
  if (!selector || !isEmptySelector(selector)) validateSelectorMatch(faults, 'spec.template', selector, spec.template)
}

/** The hostname of an Indexed Job's last pod must be a DNS label. */
function hostNameFaults(faults: FieldErrors, { metadata, spec = empty }: Job): void {
  const { completions = 0 } = spec
  if (isIndexed(spec) && completions > 0 && !isLabel(`${metadata.name}-${completions - 1}`))
    faults.invalid('metadata.name', metadata.name, 'will not able to create pod with invalid DNS label')
}

/** Without manualSelector, the selector and labels must be the generated ones, which match only this Job's pods. */
function generatedSelectorFaults(faults: FieldErrors, { metadata, spec = empty }: Job, old: Job | undefined): void {
  const { uid = '', name = '' } = metadata
  const prefixed = { 'batch.kubernetes.io/controller-uid': uid, 'batch.kubernetes.io/job-name': name }
  // Jobs from before v1.27 have no prefixed labels.
  const had = old?.spec?.template?.metadata?.labels ?? {}
  const isOld = old !== undefined && Object.keys(prefixed).some((key) => had[key] === undefined)
  const expected = { 'controller-uid': uid, 'job-name': name, ...(isOld ? {} : prefixed) }
  const labels = spec.template?.metadata?.labels ?? {}
  for (const [key, value] of Object.entries(expected)) {
    const path = `spec.template.metadata.labels[${key}]`
    if (labels[key] === undefined) faults.required(path, `must be '${value}'`)
    else if (labels[key] !== value) faults.invalid(path, labels, `must be '${value}'`)
  }
  if (isValidSelector(spec.selector) && !labelSelectorOf(spec.selector).matches(expected))
    faults.invalid('spec.selector', spec.selector, '`selector` not auto-generated')
}

function jobUpdateFaults(faults: FieldErrors, job: Job, old: Job): void {
  jobFaults(faults, job, old)
  const [spec, before] = [job.spec ?? empty, old.spec ?? empty]
  completionsUpdate(faults, spec, before)
  immutableField(faults, 'spec.selector', spec.selector, before.selector)
  templateUpdate(faults, job, old)
  for (const name of ['completionMode', 'podFailurePolicy', 'backoffLimitPerIndex', 'managedBy', 'successPolicy'] as const)
    immutableField(faults, `spec.${name}`, spec[name], before[name])
}

/** KEP-3715: an indexed Job is resized by completions and parallelism together. */
function completionsUpdate(faults: FieldErrors, spec: JobSpec, old: JobSpec): void {
  if (spec.completions === old.completions) return
  if (!isIndexed(spec)) return immutableField(faults, 'spec.completions', spec.completions, old.completions)
  if (spec.completions !== undefined && spec.completions !== spec.parallelism)
    faults.invalid('spec.completions', spec.completions, 'can only be modified in tandem with spec.parallelism')
}

/** The placement and resources of a suspended Job can change before it starts, or after its controller has suspended it (KEP-2926). */
function templateUpdate(faults: FieldErrors, job: Job, old: Job): void {
  const [now, before] = [job.spec?.template, old.spec?.template]
  const isAtRest = old.status?.startTime === undefined || isTrue(old, 'Suspended')
  const suspended = old.spec?.suspend === true && isAtRest && (old.status?.active ?? 0) === 0
  if (!suspended) return immutableField(faults, 'spec.template', now, before)
  immutableField(faults, 'spec.template.spec', maskDirectives(now?.spec, before?.spec), before?.spec)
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
  create: (faults, job) => jobFaults(faults, job),
  update: jobUpdateFaults,
  status: jobStatusFaults,
  warnings({ metadata, spec }, old) {
    if (old && sameJson(spec, old.spec)) return []
    return [...(old ? [] : workloadNameWarnings(metadata.name)), ...jobWarnings('spec', spec)]
  },
}
