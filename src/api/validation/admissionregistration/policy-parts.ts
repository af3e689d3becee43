/** Validates the parameters, variables, match conditions and bindings that validating and mutating policies share. */
import { compatibleMinor } from '../../cel/kubernetes/environment.js'
import { admissionEnvironment, type AdmissionVariables, compileExpression, PolicyVariables } from '../../cel/kubernetes/admission.js'
import type { Environment } from '../../cel/environment.js'
import { boolType } from '../../cel/types.js'
import { sameJson } from '../../same-json.js'
import type { MatchCondition, MatchResources, ParamKind, ParamRef, Variable } from '../../types/admissionregistration-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { isLabel1035, isQualifiedName, isSubdomain, mustBeSubdomain } from '../names.js'
import { validateLabelSelector } from '../selectors.js'
import { validateMatchResources } from './match-resources.js'

const failurePolicies = new Set(['Fail', 'Ignore'])
/** Names of variables are identifiers of CEL. */
const identifier = /^[_a-zA-Z][_a-zA-Z0-9]*$/
const reserved = new Set(
  'true false null in as break const continue else for function if import let loop package namespace return var void while'.split(' '),
)
const conditionsMax = 64

export interface PolicySpec {
  readonly failurePolicy?: string
  readonly paramKind?: ParamKind
  readonly matchConstraints?: MatchResources
  readonly matchConditions?: MatchCondition[]
  readonly variables?: Variable[]
}

/** The CEL environments for a policy's expressions. */
export interface PolicyScope {
  readonly environment: Environment
  /** Returns the environment for message expressions, which has no authorizer. */
  ofMessages(): Environment
}

export function validatePolicy(errors: FieldErrors, spec: PolicySpec): PolicyScope {
  if (spec.failurePolicy === undefined) errors.required('spec.failurePolicy')
  else if (!failurePolicies.has(spec.failurePolicy)) errors.notSupported('spec.failurePolicy', spec.failurePolicy, failurePolicies)
  if (spec.paramKind) validateParamKind(errors, spec.paramKind)
  const { matchConstraints } = spec
  if (!matchConstraints) errors.required('spec.matchConstraints')
  else {
    validateMatchResources(errors, 'spec.matchConstraints', matchConstraints)
    if (!matchConstraints.resourceRules?.length) errors.required('spec.matchConstraints.resourceRules')
  }
  const known: AdmissionVariables = { params: spec.paramKind !== undefined, authorizer: true }
  const environment = admissionEnvironment(known, compatibleMinor)
  validateMatchCondition(errors, 'spec.matchConditions', spec.matchConditions ?? [], environment)
  const variables = new PolicyVariables()
  for (const [i, variable] of (spec.variables ?? []).entries())
    validateVariable(errors, `spec.variables[${i}]`, variable, variables, environment)
  // `variables` is declared only if the policy has some.
  const within = (plain: Environment) => (spec.variables?.length ? variables.within(plain) : plain)
  return {
    environment: within(environment),
    ofMessages: () => within(admissionEnvironment({ ...known, authorizer: false }, compatibleMinor)),
  }
}

function validateParamKind(errors: FieldErrors, { apiVersion = '', kind = '' }: ParamKind): void {
  const [group, version] = apiVersion.includes('/') ? apiVersion.split(/\/(.*)/s) : ['', apiVersion]
  if (apiVersion === '') errors.required('spec.paramKind.apiVersion')
  else if (apiVersion.split('/').length > 2) errors.invalid('spec.paramKind.apiVersion', apiVersion, 'unexpected GroupVersion string')
  else if (!isLabel1035(version ?? '') || (group && !isSubdomain(group)))
    errors.invalid('spec.paramKind.apiVersion', apiVersion, 'invalid group or version')
  if (kind === '') errors.required('spec.paramKind.kind')
  else if (!isLabel1035(kind.toLowerCase()))
    errors.invalid('spec.paramKind.kind', kind, 'may have mixed case, but should otherwise match a DNS-1035 label')
}

function validateVariable(
  errors: FieldErrors,
  path: string,
  variable: Variable,
  variables: PolicyVariables,
  environment: Environment,
): void {
  const { name = '', expression = '' } = variable
  if (name.trim() === '') errors.required(`${path}.name`, 'name is not specified')
  else if (!identifier.test(name) || reserved.has(name)) errors.invalid(`${path}.name`, name, 'must be a valid CEL identifier')
  if (expression.trim() === '') {
    errors.required(`${path}.expression`, 'expression is not specified')
    return
  }
  const error = variables.declare(environment, name, expression)
  if (error !== undefined) errors.invalid(`${path}.expression`, expression, error)
}

/** Validates the match conditions of a policy or webhook. */
export function validateMatchCondition(
  errors: FieldErrors,
  path: string,
  conditions: readonly MatchCondition[],
  environment: Environment,
): void {
  if (conditions.length > conditionsMax) errors.tooMany(path, conditions.length, conditionsMax)
  const seen = new Set<string>()
  for (const [i, { name = '', expression = '' }] of conditions.entries()) {
    const at = `${path}[${i}]`
    if (expression.trim() === '') errors.required(`${at}.expression`)
    else {
      const compiled = compileExpression(environment, expression, [boolType])
      if ('error' in compiled) errors.invalid(`${at}.expression`, expression, compiled.error)
    }
    if (name === '') errors.required(`${at}.name`)
    else if (!isQualifiedName(name)) errors.invalid(`${at}.name`, name, 'must be a qualified name')
    if (name !== '' && seen.has(name)) errors.duplicate(`${at}.name`, name)
    seen.add(name)
  }
}

const notFoundActions = new Set(['Allow', 'Deny'])

export interface BindingSpec {
  readonly policyName?: string
  readonly paramRef?: ParamRef
  readonly matchResources?: MatchResources
}

export function validateBinding(errors: FieldErrors, { policyName = '', paramRef, matchResources }: BindingSpec): void {
  if (policyName === '') errors.required('spec.policyName')
  else mustBeSubdomain(errors, 'spec.policyName', policyName)
  if (paramRef) {
    const { name = '', selector, parameterNotFoundAction } = paramRef
    const isNameOfPath = !/[/%]/.test(name) && name !== '.' && name !== '..'
    if (!isNameOfPath) errors.invalid('spec.paramRef.name', name, `must not be '.' or '..', and must not contain '/' or '%'`)
    const exclude = (member: string) => {
      if (name !== '' && selector) errors.forbidden(`spec.paramRef.${member}`, 'name and selector are mutually exclusive')
    }
    exclude('name')
    validateLabelSelector(errors, 'spec.paramRef.selector', selector)
    exclude('selector')
    if (name === '' && !selector) errors.required('spec.paramRef', 'one of name or selector must be specified')
    if (!parameterNotFoundAction) errors.required('spec.paramRef.parameterNotFoundAction')
    else if (!notFoundActions.has(parameterNotFoundAction))
      errors.notSupported('spec.paramRef.parameterNotFoundAction', parameterNotFoundAction, notFoundActions)
  }
  if (matchResources) validateMatchResources(errors, 'spec.matchResources', matchResources)
}

/** An update that leaves the spec unchanged does not revalidate its expressions. */
export function isSameSpec(object: { readonly spec?: unknown }, old: { readonly spec?: unknown }): boolean {
  return sameJson(object.spec ?? null, old.spec ?? null)
}
