/** Validates standard conditions (meta/v1, KEP-1623). Each must be complete and have a unique type. */
import type { Condition } from '../types/meta-v1.js'
import type { FieldErrors } from './field-errors.js'
import { formDetail } from './name-errors.js'
import { mustBeQualified, utf8Length } from './names.js'

const statuses = new Set(['False', 'True', 'Unknown'])
const reasonForm = '[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?'
const reasonPattern = new RegExp(`^${reasonForm}$`)
const reasonDetail = formDetail(
  "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_'",
  reasonForm,
  ['my_name', 'MY_NAME', 'MyName', 'ReasonA,ReasonB', 'ReasonA:ReasonB'],
)
const reasonLengthMax = 1024
const messageBytesMax = 32 * 1024

export function validateStandardConditions(errors: FieldErrors, path: string, conditions: readonly Condition[] | undefined): void {
  const types = new Set<string>()
  for (const [i, condition] of (conditions ?? []).entries()) {
    const at = `${path}[${i}]`
    const { type = '', status = '', reason = '', message = '', lastTransitionTime, observedGeneration } = condition
    if (types.has(type)) errors.duplicate(at, type)
    types.add(type)
    if (type === '') errors.required(`${at}.type`)
    else mustBeQualified(errors, `${at}.type`, type)
    errors.word(`${at}.status`, status, statuses)
    if ((observedGeneration ?? 0) < 0)
      errors.invalid(`${at}.observedGeneration`, observedGeneration, 'must be greater than or equal to zero')
    if (!lastTransitionTime) errors.required(`${at}.lastTransitionTime`)
    if (reason === '') errors.required(`${at}.reason`)
    else if (!reasonPattern.test(reason)) errors.invalid(`${at}.reason`, reason, reasonDetail)
    if (reason.length > reasonLengthMax) errors.tooLong(`${at}.reason`, reasonLengthMax)
    if (utf8Length(message) > messageBytesMax) errors.tooLong(`${at}.message`, messageBytesMax)
  }
}
