/** Validates the fields of an x-kubernetes-validations rule without compiling it (KEP-2876). */
import { ruleFieldPath } from '../../../api/structural/rules/field-path.js'
import type { FieldError } from '../../../api/status.js'
import type { JSONSchemaProps, ValidationRule } from '../../../api/types/apiextensions-v1.js'

const invalid = (path: string, value: unknown, detail: string): FieldError => ({ path, reason: 'FieldValueInvalid', value, detail })
const required = (path: string, detail: string): FieldError => ({ path, reason: 'FieldValueRequired', detail })

const reasons = ['FieldValueDuplicate', 'FieldValueForbidden', 'FieldValueInvalid', 'FieldValueRequired']

/** A rule that fails these checks is not compiled. Without a structural `schema`, its fieldPath is not resolved. */
export function validateRuleForm(rule: ValidationRule, schema: JSONSchemaProps | undefined, path: string): FieldError[] {
  const errors: FieldError[] = []
  const text = (rule.rule ?? '').trim()
  const message = (rule.message ?? '').trim()
  const hasBreaks = (value: string) => /[\n\r]/.test(value)
  if (text === '') errors.push(required(`${path}.rule`, 'rule is not specified'))
  else if (rule.message && message === '') errors.push(invalid(`${path}.message`, rule.message, 'must be non-empty if specified'))
  else if (hasBreaks(message)) errors.push(invalid(`${path}.message`, rule.message, 'must not contain line breaks'))
  else if (hasBreaks(text) && message === '')
    errors.push(required(`${path}.message`, 'message must be specified if rule contains line breaks'))
  if (rule.messageExpression && rule.messageExpression.trim() === '')
    errors.push(required(`${path}.messageExpression`, 'messageExpression must be non-empty if specified'))
  if (rule.reason !== undefined && !reasons.includes(rule.reason))
    errors.push({
      path: `${path}.reason`,
      reason: 'FieldValueNotSupported',
      value: rule.reason,
      detail: `supported values: ${reasons.map((each) => JSON.stringify(each)).join(', ')}`,
    })
  if (!rule.fieldPath) return errors
  if (rule.fieldPath.trim() === '') errors.push(invalid(`${path}.fieldPath`, rule.fieldPath, 'must be non-empty if specified'))
  if (hasBreaks(rule.fieldPath)) errors.push(invalid(`${path}.fieldPath`, rule.fieldPath, 'must not contain line breaks'))
  if (schema && ruleFieldPath(rule.fieldPath, schema) === undefined)
    errors.push(invalid(`${path}.fieldPath`, rule.fieldPath, 'must be a valid path'))
  return errors
}
