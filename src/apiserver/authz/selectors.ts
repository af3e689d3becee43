/** Converts authorization selectors (KEP-4601) between strings in Attributes and requirements in SubjectAccessReviews. */
import type { FieldSelectorAttributes, LabelSelectorAttributes } from '../../api/types/authorization-v1.js'
import type { FieldSelectorRequirement, LabelSelectorRequirement } from '../../api/types/meta-v1.js'
import { type FieldRequirement, parseFieldSelector } from '../../api/selectors/field.js'
import { labelSelectorOf, parseLabelSelector, type Requirement } from '../../api/selectors/label.js'

/** A selector as a string. `isWhole` is false if invalid requirements were dropped, which can only broaden the request. */
export interface SelectorText {
  readonly text: string
  readonly isWhole: boolean
}

export function fieldSelectorText({ rawSelector, requirements = [] }: FieldSelectorAttributes): SelectorText {
  if (rawSelector) return { text: fieldRequirements(rawSelector) ? rawSelector : '', isWhole: fieldRequirements(rawSelector) !== undefined }
  const parts = requirements.flatMap(({ key, operator, values = [] }) => {
    const sign = operator === 'In' ? '=' : operator === 'NotIn' ? '!=' : undefined
    return sign && values.length === 1 ? [`${key}${sign}${(values[0] as string).replace(/[\\,=]/g, '\\$&')}`] : []
  })
  return { text: parts.join(','), isWhole: parts.length === requirements.length }
}

export function labelSelectorText({ rawSelector, requirements = [] }: LabelSelectorAttributes): SelectorText {
  if (rawSelector) return { text: labelRequirements(rawSelector) ? rawSelector : '', isWhole: labelRequirements(rawSelector) !== undefined }
  const parts = requirements.flatMap((one) => {
    const { text } = labelSelectorOf({ matchExpressions: [one] })
    return labelRequirements(text)?.length === 1 ? [text] : []
  })
  return { text: parts.join(','), isWhole: parts.length === requirements.length }
}

/** Returns true if the selector requires `field` to equal `value`. */
export function requiresFieldValue(fieldSelector: string | undefined, field: string, value: string): boolean {
  return fieldRequirements(fieldSelector)?.some((one) => one.field === field && one.equal && one.value === value) ?? false
}

/** Converts a field selector for a webhook. Returns undefined if it is empty or invalid. */
export function fieldAttributes(text: string | undefined): FieldSelectorAttributes | undefined {
  const requirements = fieldRequirements(text)?.map(
    ({ field, equal, value }): FieldSelectorRequirement => ({ key: field, operator: equal ? 'In' : 'NotIn', values: [value] }),
  )
  return requirements?.length ? { requirements } : undefined
}

const operators: Readonly<Partial<Record<Requirement['operator'], string>>> = {
  in: 'In',
  notin: 'NotIn',
  exists: 'Exists',
  '!': 'DoesNotExist',
}

export function labelAttributes(text: string | undefined): LabelSelectorAttributes | undefined {
  const requirements = labelRequirements(text)?.flatMap(({ key, operator, values }): LabelSelectorRequirement[] => {
    const known = operators[operator]
    return known ? [{ key, operator: known, ...(values.length > 0 ? { values: [...values] } : {}) }] : []
  })
  return requirements?.length ? { requirements } : undefined
}

function fieldRequirements(text: string | undefined): readonly FieldRequirement[] | undefined {
  return text ? orNothing(() => parseFieldSelector(text)) : undefined
}

function labelRequirements(text: string | undefined): readonly Requirement[] | undefined {
  return text ? orNothing(() => parseLabelSelector(text).requirements) : undefined
}

function orNothing<T>(parse: () => T): T | undefined {
  try {
    return parse()
  } catch {
    return undefined
  }
}
