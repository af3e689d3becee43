import { repeatedIndexes } from '../../lists.js'
import { parseJsonPath } from '../../json-path.js'
import { compileExpression } from '../../cel/kubernetes/admission.js'
import { boolType, nullType, stringType } from '../../cel/types.js'
import type { ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding, Validation } from '../../types/admissionregistration-v1.js'
import { validateStandardConditions } from '../conditions.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { reservedNameWarnings } from './reserved-name.js'
import { mustBeQualified } from '../names.js'
import { validateBinding, isSameSpec, validatePolicy, type PolicyScope } from './policy-parts.js'

const reasons = new Set(['Forbidden', 'Invalid', 'RequestEntityTooLarge'])
const annotationsMax = 20
const expressionBytesMax = 5 * 1024

function create(errors: FieldErrors, { metadata, spec }: ValidatingAdmissionPolicy): void {
  const { validations = [], auditAnnotations = [], ...rest } = spec ?? {}
  const scope = validatePolicy(errors, rest)
  if (validations.length === 0 && auditAnnotations.length === 0) {
    errors.required('spec.validations', 'validations or auditAnnotations must contain at least one item')
    errors.required('spec.auditAnnotations', 'validations or auditAnnotations must contain at least one item')
  }
  for (const [i, validation] of validations.entries()) validateValidation(errors, `spec.validations[${i}]`, validation, scope)
  if (auditAnnotations.length > annotationsMax)
    errors.invalid('spec.auditAnnotations', auditAnnotations, `must not have more than ${annotationsMax} auditAnnotations`)
  const seen = new Set<string>()
  for (const [i, { key = '', valueExpression = '' }] of auditAnnotations.entries()) {
    const path = `spec.auditAnnotations[${i}]`
    mustBeQualified(errors, `${path}.key`, `${metadata.name ?? ''}/${key}`)
    if (seen.has(key)) errors.duplicate(`${path}.key`, key)
    seen.add(key)
    if (valueExpression.trim() === '') errors.required(`${path}.valueExpression`, 'valueExpression is not specified')
    else if (valueExpression.length > expressionBytesMax)
      errors.required(`${path}.valueExpression`, `must not exceed ${expressionBytesMax / 1024}kB in length`)
    else {
      const compiled = compileExpression(scope.environment, valueExpression, [stringType, nullType])
      if ('error' in compiled) errors.invalid(`${path}.valueExpression`, valueExpression, compiled.error)
    }
  }
}

function validateValidation(errors: FieldErrors, path: string, validation: Validation, scope: PolicyScope): void {
  const { expression = '', message = '', messageExpression = '', reason } = validation
  const text = message.trim()
  const hasBreaks = (value: string) => /[\n\r]/.test(value)
  if (expression.trim() === '') errors.required(`${path}.expression`, 'expression is not specified')
  else {
    const compiled = compileExpression(scope.environment, expression, [boolType])
    if ('error' in compiled) errors.invalid(`${path}.expression`, expression, compiled.error)
  }
  if (messageExpression !== '' && messageExpression.trim() === '')
    errors.invalid(`${path}.messageExpression`, messageExpression, 'must be non-empty if specified')
  else if (messageExpression !== '') {
    const compiled = compileExpression(scope.ofMessages(), messageExpression, [stringType])
    if ('error' in compiled) errors.invalid(`${path}.messageExpression`, messageExpression, compiled.error)
  }
  if (message !== '' && text === '') errors.invalid(`${path}.message`, message, 'must be non-empty if specified')
  else if (hasBreaks(text)) errors.invalid(`${path}.message`, message, 'must not contain line breaks')
  if (reason !== undefined && !reasons.has(reason)) errors.notSupported(`${path}.reason`, reason, reasons)
}

/** Matches a separator, a string, a number, a descent, a field or keyword, or brackets. Kubernetes' parser accepts them in any order. */
const pathToken = /[ @$]|"[^"\n]*"|'[^'\n]*'|[-+]?\d[\d.]*|\.\.(?![\p{L}\d_])|[.\p{L}_][^\s.,[\]$@{}]*|\[\?\(.*?\)\]|\[[^\]]*\]/guy

/** Accepts the content of a JSONPath template, such as "spec.validations[0].expression". */
function isFieldRef(text: string): boolean {
  const tokens = text.match(pathToken) ?? []
  try {
    for (const token of tokens) if (token.startsWith('[')) parseJsonPath(token)
    return tokens.join('') === text
  } catch {
    return false
  }
}

export const validatingAdmissionPolicyRules: KindRules<ValidatingAdmissionPolicy> = {
  warnings: reservedNameWarnings,
  create,
  update(errors, policy, old) {
    if (!isSameSpec(policy, old)) create(errors, policy)
  },
  status(errors, { status }) {
    validateStandardConditions(errors, 'status.conditions', status?.conditions)
    for (const [i, { warning, fieldRef }] of (status?.typeChecking?.expressionWarnings ?? []).entries()) {
      const at = `status.typeChecking.expressionWarnings[${i}]`
      errors.text(`${at}.warning`, warning)
      if (!fieldRef?.trim()) errors.required(`${at}.fieldRef`)
      else if (!isFieldRef(fieldRef.trim())) errors.invalid(`${at}.fieldRef`, fieldRef, 'invalid JSONPath')
    }
  },
}

const actions = new Set(['Audit', 'Deny', 'Warn'])

function bindingRules(errors: FieldErrors, { spec }: ValidatingAdmissionPolicyBinding): void {
  validateBinding(errors, spec ?? {})
  const wanted = spec?.validationActions ?? []
  const path = 'spec.validationActions'
  if (wanted.length === 0) errors.required(path, 'at least one validation action is required')
  const repeated = repeatedIndexes(wanted)
  for (const [i, action] of wanted.entries()) {
    if (!actions.has(action)) errors.notSupported(`${path}[${i}]`, action, actions)
    if (repeated.has(i)) errors.duplicate(`${path}[${i}]`, action)
  }
  if (wanted.includes('Deny') && wanted.includes('Warn'))
    errors.invalid(
      path,
      wanted,
      'must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)',
    )
}

export const validatingAdmissionPolicyBindingRules: KindRules<ValidatingAdmissionPolicyBinding> = {
  warnings: reservedNameWarnings,
  create: bindingRules,
  update: (errors, binding) => bindingRules(errors, binding),
}
