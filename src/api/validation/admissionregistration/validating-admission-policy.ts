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
import { bindingFaults, isSameSpec, policyFaults, type PolicyScope } from './policy-parts.js'

const reasons = new Set(['Forbidden', 'Invalid', 'RequestEntityTooLarge'])
const annotationsMax = 20
const expressionBytesMax = 5 * 1024

function create(faults: FieldErrors, { metadata, spec }: ValidatingAdmissionPolicy): void {
  const { validations = [], auditAnnotations = [], ...rest } = spec ?? {}
  const scope = policyFaults(faults, rest)
  if (validations.length === 0 && auditAnnotations.length === 0) {
    faults.required('spec.validations', 'validations or auditAnnotations must contain at least one item')
    faults.required('spec.auditAnnotations', 'validations or auditAnnotations must contain at least one item')
  }
  for (const [i, validation] of validations.entries()) validationFaults(faults, `spec.validations[${i}]`, validation, scope)
  if (auditAnnotations.length > annotationsMax)
    faults.invalid('spec.auditAnnotations', auditAnnotations, `must not have more than ${annotationsMax} auditAnnotations`)
  const seen = new Set<string>()
  for (const [i, { key = '', valueExpression = '' }] of auditAnnotations.entries()) {
    const path = `spec.auditAnnotations[${i}]`
    mustBeQualified(faults, `${path}.key`, `${metadata.name ?? ''}/${key}`)
    if (seen.has(key)) faults.duplicate(`${path}.key`, key)
    seen.add(key)
    if (valueExpression.trim() === '') faults.required(`${path}.valueExpression`, 'valueExpression is not specified')
    else if (valueExpression.length > expressionBytesMax)
      faults.required(`${path}.valueExpression`, `must not exceed ${expressionBytesMax / 1024}kB in length`)
    else {
      const compiled = compileExpression(scope.environment, valueExpression, [stringType, nullType])
      if ('fault' in compiled) faults.invalid(`${path}.valueExpression`, valueExpression, compiled.fault)
    }
  }
}

function validationFaults(faults: FieldErrors, path: string, validation: Validation, scope: PolicyScope): void {
  const { expression = '', message = '', messageExpression = '', reason } = validation
  const text = message.trim()
  const hasBreaks = (value: string) => /[\n\r]/.test(value)
  if (expression.trim() === '') faults.required(`${path}.expression`, 'expression is not specified')
  else {
    const compiled = compileExpression(scope.environment, expression, [boolType])
    if ('fault' in compiled) faults.invalid(`${path}.expression`, expression, compiled.fault)
  }
  if (messageExpression !== '' && messageExpression.trim() === '')
    faults.invalid(`${path}.messageExpression`, messageExpression, 'must be non-empty if specified')
  else if (messageExpression !== '') {
    const compiled = compileExpression(scope.ofMessages(), messageExpression, [stringType])
    if ('fault' in compiled) faults.invalid(`${path}.messageExpression`, messageExpression, compiled.fault)
  }
  if (message !== '' && text === '') faults.invalid(`${path}.message`, message, 'must be non-empty if specified')
  else if (hasBreaks(text)) faults.invalid(`${path}.message`, message, 'must not contain line breaks')
  if (reason !== undefined && !reasons.has(reason)) faults.notSupported(`${path}.reason`, reason, reasons)
}

/** Accepts a JSONPath with an optional leading dot, such as "spec.validations[0].expression". */
function isFieldRef(text: string): boolean {
  try {
    parseJsonPath(/^\w/.test(text) ? `.${text}` : text)
    return true
  } catch {
    return false
  }
}

export const validatingAdmissionPolicyRules: KindRules<ValidatingAdmissionPolicy> = {
  warnings: reservedNameWarnings,
  create,
  update(faults, policy, old) {
    if (!isSameSpec(policy, old)) create(faults, policy)
  },
  status(faults, { status }) {
    validateStandardConditions(faults, 'status.conditions', status?.conditions)
    for (const [i, { warning, fieldRef }] of (status?.typeChecking?.expressionWarnings ?? []).entries()) {
      const at = `status.typeChecking.expressionWarnings[${i}]`
      faults.text(`${at}.warning`, warning)
      if (!fieldRef?.trim()) faults.required(`${at}.fieldRef`)
      else if (!isFieldRef(fieldRef.trim())) faults.invalid(`${at}.fieldRef`, fieldRef, 'invalid JSONPath')
    }
  },
}

const actions = new Set(['Audit', 'Deny', 'Warn'])

function bindingRules(faults: FieldErrors, { spec }: ValidatingAdmissionPolicyBinding): void {
  bindingFaults(faults, spec ?? {})
  const wanted = spec?.validationActions ?? []
  const path = 'spec.validationActions'
  if (wanted.length === 0) faults.required(path, 'at least one validation action is required')
  const repeated = repeatedIndexes(wanted)
  for (const [i, action] of wanted.entries()) {
    if (!actions.has(action)) faults.notSupported(`${path}[${i}]`, action, actions)
    if (repeated.has(i)) faults.duplicate(`${path}[${i}]`, action)
  }
  if (wanted.includes('Deny') && wanted.includes('Warn'))
    faults.invalid(
      path,
      wanted,
      'must not contain both Deny and Warn (repeating the same validation failure information in the API response and headers serves no purpose)',
    )
}

export const validatingAdmissionPolicyBindingRules: KindRules<ValidatingAdmissionPolicyBinding> = {
  warnings: reservedNameWarnings,
  create: bindingRules,
  update: (faults, binding) => bindingRules(faults, binding),
}
