/** Numbers that may be percentages (util/intstr). */
import type { FieldErrors } from './field-errors.js'

export type IntOrPercent = number | string | undefined

const percent = /^\d+%$/

export function validateIntOrPercent(errors: FieldErrors, path: string, value: IntOrPercent): void {
  if (value === undefined) return
  if (typeof value === 'number') errors.nonNegative(path, value)
  else if (!percent.test(value)) errors.invalid(path, value, "must be an integer or percentage (e.g '5%%')")
}

export function atMost100Percent(errors: FieldErrors, path: string, value: IntOrPercent): void {
  if (typeof value === 'string' && percent.test(value) && Number.parseInt(value, 10) > 100)
    errors.invalid(path, value, 'must not be greater than 100%')
}

/** Returns the integer or the percentage, or 0 if the value is neither. */
export function intOrPercentValue(value: IntOrPercent): number {
  if (typeof value === 'number') return value
  return value !== undefined && (percent.test(value) || /^[+-]?\d+$/.test(value)) ? Number.parseInt(value, 10) : 0
}
