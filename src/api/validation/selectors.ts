/** LabelSelectors, node selectors and their terms (core/v1, meta/v1). */
import { repeatedIndexes } from '../lists.js'
import type { LabelSelector } from '../types/meta-v1.js'
import type { NodeSelector, NodeSelectorRequirement, NodeSelectorTerm, TopologySelectorTerm } from '../types/core-v1.js'
import type { FieldErrors } from './field-errors.js'
import { isLabelValue, mustBeLabels, mustBeLabelValue, mustBeQualified, mustBeSubdomain } from './names.js'

export interface SelectorOptions {
  /** Allows invalid label values, because the old object has some. */
  readonly anyValue?: boolean
}

export function validateLabelSelector(
  errors: FieldErrors,
  path: string,
  selector: LabelSelector | undefined,
  options: SelectorOptions = {},
): void {
  if (!selector) return
  mustBeLabels(errors, `${path}.matchLabels`, selector.matchLabels)
  const expressions = selector.matchExpressions
  if (!expressions) return
  for (let i = 0; i < expressions.length; i++) {
    const { operator = '', ...expression } = expressions[i] ?? {}
    const at = `${path}.matchExpressions[${i}]`
    if (!operators.has(operator)) errors.invalid(`${at}.operator`, operator, 'not a valid selector operator')
    validateOperator(errors, at, { operator, ...expression })
    validateLabelRequirement(errors, at, expression, options)
  }
}

const operators = new Set(['DoesNotExist', 'Exists', 'In', 'NotIn'])

interface Requirement {
  readonly key?: string
  readonly operator?: string
  readonly values?: readonly string[]
}

/** Checks that values are present or absent as the operator requires. It ignores unknown operators. */
export function validateOperator(errors: FieldErrors, path: string, { operator, values = [] }: Requirement): void {
  if (operator === 'In' || operator === 'NotIn') {
    if (values.length === 0) errors.required(`${path}.values`, "must be specified when `operator` is 'In' or 'NotIn'")
  } else if (operator === 'Exists' || operator === 'DoesNotExist') {
    if (values.length > 0) errors.forbidden(`${path}.values`, "may not be specified when `operator` is 'Exists' or 'DoesNotExist'")
  }
}

export function validateLabelRequirement(
  errors: FieldErrors,
  path: string,
  { key = '', values = [] }: Requirement,
  { anyValue }: SelectorOptions = {},
): void {
  mustBeQualified(errors, `${path}.key`, key)
  if (!anyValue) for (let j = 0; j < values.length; j++) mustBeLabelValue(errors, `${path}.values[${j}]`, values[j] ?? '')
}

export function isEmptySelector(selector: LabelSelector | undefined): boolean {
  return !selector || (Object.keys(selector.matchLabels ?? {}).length === 0 && (selector.matchExpressions?.length ?? 0) === 0)
}

/** Returns whether the selector's expressions have an invalid label value. */
export function hasInvalidValues(selector: LabelSelector | undefined): boolean {
  return selector?.matchExpressions?.some(({ values }) => values?.some((value) => !isLabelValue(value))) ?? false
}

export function validateNodeSelector(errors: FieldErrors, path: string, selector: NodeSelector, options: SelectorOptions = {}): void {
  const terms = selector.nodeSelectorTerms ?? []
  if (terms.length === 0) errors.required(`${path}.nodeSelectorTerms`, 'must have at least one node selector term')
  for (let i = 0; i < terms.length; i++) validateNodeSelectorTerm(errors, `${path}.nodeSelectorTerms[${i}]`, terms[i] ?? {}, options)
}

export function validateNodeSelectorTerm(errors: FieldErrors, path: string, term: NodeSelectorTerm, options: SelectorOptions = {}): void {
  const { matchExpressions = [], matchFields = [] } = term
  for (let i = 0; i < matchExpressions.length; i++)
    validateRequirement(errors, `${path}.matchExpressions[${i}]`, matchExpressions[i] as NodeSelectorRequirement, options)
  for (let i = 0; i < matchFields.length; i++)
    validateFieldRequirement(errors, `${path}.matchFields[${i}]`, matchFields[i] as NodeSelectorRequirement)
}

function validateRequirement(errors: FieldErrors, path: string, requirement: NodeSelectorRequirement, options: SelectorOptions): void {
  const { operator, values = [] } = requirement
  if (operator === 'Gt' || operator === 'Lt') {
    if (values.length !== 1) errors.required(`${path}.values`, "must be specified single value when `operator` is 'Lt' or 'Gt'")
  } else if (!operators.has(operator ?? '')) errors.invalid(`${path}.operator`, operator ?? '', 'not a valid selector operator')
  validateOperator(errors, path, requirement)
  validateLabelRequirement(errors, path, requirement, options)
}

/** The only supported node field is metadata.name. */
function validateFieldRequirement(errors: FieldErrors, path: string, requirement: NodeSelectorRequirement): void {
  const { key, operator, values = [] } = requirement
  if (operator === 'In' || operator === 'NotIn') {
    if (values.length !== 1)
      errors.required(`${path}.values`, "must be only one value when `operator` is 'In' or 'NotIn' for node field selector")
  } else errors.invalid(`${path}.operator`, operator ?? '', 'not a valid selector operator')
  if (key !== 'metadata.name') errors.invalid(`${path}.key`, key ?? '', 'not a valid field selector key')
  else for (let j = 0; j < values.length; j++) mustBeSubdomain(errors, `${path}.values[${j}]`, values[j] ?? '')
}

/** Returns whether any term has an invalid label value. */
export function hasInvalidTermValues(selector: NodeSelector | undefined): boolean {
  return (
    selector?.nodeSelectorTerms?.some((term) =>
      term.matchExpressions?.some(({ values }) => values?.some((value) => !isLabelValue(value))),
    ) ?? false
  )
}

export function validateTopologyTerms(errors: FieldErrors, path: string, terms: readonly TopologySelectorTerm[] | undefined): void {
  // An empty term is rejected as a duplicate.
  const seen = new Set(['[]'])
  for (const [i, { matchLabelExpressions = [] }] of (terms ?? []).entries()) {
    const keys = new Set<string>()
    for (const [j, { key = '', values: given }] of matchLabelExpressions.entries()) {
      const values = given ?? []
      const at = `${path}[${i}].matchLabelExpressions[${j}]`
      if (values.length === 0) errors.required(`${at}.values`)
      for (const k of repeatedIndexes(values)) errors.duplicate(`${at}.values[${k}]`, values[k])
      mustBeQualified(errors, `${at}.key`, key)
      if (keys.has(key)) errors.duplicate(`${at}.key`, key)
      keys.add(key)
    }
    // Terms are compared as maps of sets, so the last expression of a repeated key counts.
    const byKey = new Map(matchLabelExpressions.map(({ key, values }) => [key, [...new Set(values)].sort()]))
    const text = JSON.stringify([...byKey].sort())
    if (seen.has(text)) errors.duplicate(`${path}[${i}].matchLabelExpressions`, '')
    seen.add(text)
  }
}
