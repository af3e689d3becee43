/** Validates the selectors and pod templates of long-running workloads. */
import type { LabelSelector } from '../../types/meta-v1.js'
import type { PodSpec, PodTemplateSpec } from '../../types/core-v1.js'
import { labelSelectorOf } from '../../selectors/label.js'
import { sameJson } from '../../same-json.js'
import { FieldErrors, immutable } from '../field-errors.js'
import { isEmptySelector, validateLabelSelector } from '../selectors.js'
import type { PodSpecOptions } from './pod-spec.js'
import { validateTemplate } from './pod-template.js'
import { workloadNameWarnings, templateWarnings } from './pod-warnings.js'

export interface WorkloadOptions extends PodSpecOptions {
  /** The workload kind to name in error messages. */
  readonly owner: string
}

/** Requires a non-empty selector that matches the template, and validates the template. */
export function validateSelectedTemplate(
  errors: FieldErrors,
  path: string,
  { selector, template }: { readonly selector?: LabelSelector; readonly template?: PodTemplateSpec },
  options: WorkloadOptions,
): void {
  validateRequiredSelector(errors, `${path}.selector`, selector, options.owner)
  if (isValidSelector(selector)) {
    if (!isEmptySelector(selector) || !selector) validateSelectorMatch(errors, `${path}.template`, selector, template)
    validateLongRunningTemplate(errors, `${path}.template`, template, options)
    return
  }
  errors.invalid(`${path}.selector`, selector, 'invalid label selector')
  // With an invalid selector, upstream checks the template only for StatefulSets.
  if (options.owner === 'StatefulSet') validateLongRunningSpec(errors, `${path}.template.spec`, template?.spec, options.owner)
}

function validateRequiredSelector(errors: FieldErrors, path: string, selector: LabelSelector | undefined, owner: string): void {
  if (!selector) return errors.required(path)
  validateLabelSelector(errors, path, selector)
  if (isEmptySelector(selector))
    errors.invalid(path, selector, `empty selector is invalid for ${owner === 'StatefulSet' ? 'statefulset' : 'deployment'}`)
}

/** Returns whether the selector is valid. */
export function isValidSelector(selector: LabelSelector | undefined): boolean {
  const trial = new FieldErrors()
  validateLabelSelector(trial, '', selector)
  return trial.count === 0
}

/** Checks that the selector matches the template's labels. It skips an invalid selector. */
export function validateSelectorMatch(
  errors: FieldErrors,
  path: string,
  selector: LabelSelector | undefined,
  template: PodTemplateSpec | undefined,
): void {
  const labels = template?.metadata?.labels
  if (isValidSelector(selector) && !labelSelectorOf(selector).matches(labels))
    errors.invalid(`${path}.metadata.labels`, labels ?? {}, '`selector` does not match template `labels`')
}

export function validateLongRunningTemplate(
  errors: FieldErrors,
  path: string,
  template: PodTemplateSpec | undefined,
  { owner, ...options }: WorkloadOptions,
): void {
  validateTemplate(errors, path, template, options)
  validateLongRunningSpec(errors, `${path}.spec`, template?.spec, owner)
}

function validateLongRunningSpec(errors: FieldErrors, path: string, spec: PodSpec | undefined, owner: string): void {
  const { restartPolicy, activeDeadlineSeconds } = spec ?? {}
  if (restartPolicy !== 'Always') errors.notSupported(`${path}.restartPolicy`, restartPolicy ?? '', ['Always'])
  if (activeDeadlineSeconds !== undefined)
    errors.forbidden(`${path}.activeDeadlineSeconds`, `activeDeadlineSeconds in ${owner} is not Supported`)
}

export function immutableField(errors: FieldErrors, path: string, now: unknown, before: unknown): void {
  if (!sameJson(now, before)) errors.invalid(path, now ?? null, immutable)
}

/** Requires the named status fields to be non-negative. */
export function statusNumbers<T extends object>(errors: FieldErrors, status: T, ...names: readonly (keyof T & string)[]): void {
  for (const name of names) errors.nonNegative(`status.${name}`, status[name] as number | undefined)
}

export function notMoreThan<T extends object>(
  errors: FieldErrors,
  status: T,
  most: keyof T & string,
  ...names: readonly (keyof T & string)[]
): void {
  const max = (status[most] as number | undefined) ?? 0
  for (const name of names) {
    const value = (status[name] as number | undefined) ?? 0
    if (value > max) errors.invalid(`status.${name}`, value, `cannot be greater than status.${most}`)
  }
}

export function notDecremented(errors: FieldErrors, path: string, now: number | undefined, before: number | undefined): void {
  if (before !== undefined && (now === undefined || now < before)) errors.invalid(path, now ?? null, 'cannot be decremented')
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
