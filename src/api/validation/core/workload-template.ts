/** Validates the selectors and pod templates of long-running workloads. */
import type { LabelSelector } from '../../types/meta-v1.js'
import type { PodSpec, PodTemplateSpec } from '../../types/core-v1.js'
import { labelSelectorOf } from '../../selectors/label.js'
import { sameJson } from '../../same-json.js'
import { FieldErrors, immutable } from '../field-errors.js'
import { isEmptySelector, labelSelectorFaults } from '../selectors.js'
import type { PodSpecOptions } from './pod-spec.js'
import { templateFaults } from './pod-template.js'
import { workloadNameWarnings, templateWarnings } from './pod-warnings.js'

export interface WorkloadOptions extends PodSpecOptions {
  /** The workload kind to name in error messages. */
  readonly owner: string
}

/** Requires a non-empty selector that matches the template, and validates the template. */
export function selectedTemplateFaults(
  faults: FieldErrors,
  path: string,
  { selector, template }: { readonly selector?: LabelSelector; readonly template?: PodTemplateSpec },
  options: WorkloadOptions,
): void {
  requiredSelectorFaults(faults, `${path}.selector`, selector, options.owner)
  if (isValidSelector(selector)) {
    if (!isEmptySelector(selector) || !selector) validateSelectorMatch(faults, `${path}.template`, selector, template)
    longRunningTemplateFaults(faults, `${path}.template`, template, options)
    return
  }
  faults.invalid(`${path}.selector`, selector, 'invalid label selector')
  // With an invalid selector, upstream checks the template only for StatefulSets.
  if (options.owner === 'StatefulSet') validateLongRunningSpec(faults, `${path}.template.spec`, template?.spec, options.owner)
}

function requiredSelectorFaults(faults: FieldErrors, path: string, selector: LabelSelector | undefined, owner: string): void {
  if (!selector) return faults.required(path)
  labelSelectorFaults(faults, path, selector)
  if (isEmptySelector(selector))
    faults.invalid(path, selector, `empty selector is invalid for ${owner === 'StatefulSet' ? 'statefulset' : 'deployment'}`)
}

/** Returns whether the selector is valid. */
export function isValidSelector(selector: LabelSelector | undefined): boolean {
  const trial = new FieldErrors()
  labelSelectorFaults(trial, '', selector)
  return trial.count === 0
}

/** Checks that the selector matches the template's labels. It skips an invalid selector. */
export function validateSelectorMatch(
  faults: FieldErrors,
  path: string,
  selector: LabelSelector | undefined,
  template: PodTemplateSpec | undefined,
): void {
  const labels = template?.metadata?.labels
  if (isValidSelector(selector) && !labelSelectorOf(selector).matches(labels))
    faults.invalid(`${path}.metadata.labels`, labels ?? {}, '`selector` does not match template `labels`')
}

export function longRunningTemplateFaults(
  faults: FieldErrors,
  path: string,
  template: PodTemplateSpec | undefined,
  { owner, ...options }: WorkloadOptions,
): void {
  templateFaults(faults, path, template, options)
  validateLongRunningSpec(faults, `${path}.spec`, template?.spec, owner)
}

function validateLongRunningSpec(faults: FieldErrors, path: string, spec: PodSpec | undefined, owner: string): void {
  const { restartPolicy, activeDeadlineSeconds } = spec ?? {}
  if (restartPolicy !== 'Always') faults.notSupported(`${path}.restartPolicy`, restartPolicy ?? '', ['Always'])
  if (activeDeadlineSeconds !== undefined)
    faults.forbidden(`${path}.activeDeadlineSeconds`, `activeDeadlineSeconds in ${owner} is not Supported`)
}

export function immutableField(faults: FieldErrors, path: string, now: unknown, before: unknown): void {
  if (!sameJson(now, before)) faults.invalid(path, now ?? null, immutable)
}

/** Requires the named status fields to be non-negative. */
export function statusNumbers<T extends object>(faults: FieldErrors, status: T, ...names: readonly (keyof T & string)[]): void {
  for (const name of names) faults.nonNegative(`status.${name}`, status[name] as number | undefined)
}

export function notMoreThan<T extends object>(
  faults: FieldErrors,
  status: T,
  most: keyof T & string,
  ...names: readonly (keyof T & string)[]
): void {
  const max = (status[most] as number | undefined) ?? 0
  for (const name of names) {
    const value = (status[name] as number | undefined) ?? 0
    if (value > max) faults.invalid(`status.${name}`, value, `cannot be greater than status.${most}`)
  }
}

export function notDecremented(faults: FieldErrors, path: string, now: number | undefined, before: number | undefined): void {
  if (before !== undefined && (now === undefined || now < before)) faults.invalid(path, now ?? null, 'cannot be decremented')
}

interface Workload {
  readonly metadata: { readonly name?: string }
  readonly spec?: { readonly template?: PodTemplateSpec }
}

/** Returns warnings about a new workload's name, and about the template of a new or changed workload. */
export function workloadWarnings(workload: Workload, old: Workload | undefined): string[] {
  return [...(old ? [] : workloadNameWarnings(workload.metadata.name)), ...templateChangeWarnings(workload, old)]
}

/** Returns only template warnings, for workloads whose name is validated or is not used in hostnames. */
export function templateChangeWarnings({ spec }: Workload, old: Workload | undefined): string[] {
  return old && sameJson(spec, old.spec) ? [] : templateWarnings('spec.template', spec?.template)
}
