/** Validates the parameters, variables, match conditions and bindings that validating and mutating policies share. */
import { compatibleMinor } from '../../cel/kubernetes/environment.js'
import { admissionEnvironment, type AdmissionVariables, compileExpression, PolicyVariables } from '../../cel/kubernetes/admission.js'
import type { Environment } from '../../cel/environment.js'
import { boolType } from '../../cel/types.js'
import { sameJson } from '../../same-json.js'
import type { MatchCondition, MatchResources, ParamKind, ParamRef, Variable } from '../../types/admissionregistration-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { isLabel1035, isQualifiedName, isSubdomain, mustBeSubdomain } from '../names.js'
import { labelSelectorFaults } from '../selectors.js'
import { matchResourcesFaults } from './match-resources.js'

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

export function policyFaults(faults: FieldErrors, spec: PolicySpec): PolicyScope {
  if (spec.failurePolicy === undefined) faults.required('spec.failurePolicy')
  else if (!failurePolicies.has(spec.failurePolicy)) faults.notSupported('spec.failurePolicy', spec.failurePolicy, failurePolicies)
  if (spec.paramKind) paramKindFaults(faults, spec.paramKind)
  const { matchConstraints } = spec
  if (!matchConstraints) faults.required('spec.matchConstraints')
  else {
    matchResourcesFaults(faults, 'spec.matchConstraints', matchConstraints)
    if (!matchConstraints.resourceRules?.length) faults.required('spec.matchConstraints.resourceRules')
  }
  const known: AdmissionVariables = { params: spec.paramKind !== undefined, authorizer: true }
  const environment = admissionEnvironment(known, compatibleMinor)
  matchConditionFaults(faults, 'spec.matchConditions', spec.matchConditions ?? [], environment)
  const variables = new PolicyVariables()
  for (const [i, variable] of (spec.variables ?? []).entries())
    variableFaults(faults, `spec.variables[${i}]`, variable, variables, environment)
  // `variables` is declared only if the policy has some.
  const within = (plain: Environment) => (spec.variables?.length ? variables.within(plain) : plain)
  return {
    environment: within(environment),
    ofMessages: () => within(admissionEnvironment({ ...known, authorizer: false }, compatibleMinor)),
  }
}

function paramKindFaults(faults: FieldErrors, { apiVersion = '', kind = '' }: ParamKind): void {
  const [group, version] = apiVersion.includes('/') ? apiVersion.split(/\/(.*)/s) : ['', apiVersion]
  if (apiVersion === '') faults.required('spec.paramKind.apiVersion')
  else if (apiVersion.split('/').length > 2) faults.invalid('spec.paramKind.apiVersion', apiVersion, 'unexpected GroupVersion string')
  else if (!isLabel1035(version ?? '') || (group && !isSubdomain(group)))
    faults.invalid('spec.paramKind.apiVersion', apiVersion, 'invalid group or version')
  if (kind === '') faults.required('spec.paramKind.kind')
  else if (!isLabel1035(kind.toLowerCase()))
    faults.invalid('spec.paramKind.kind', kind, 'may have mixed case, but should otherwise match a DNS-1035 label')
}

function variableFaults(faults: FieldErrors, path: string, variable: Variable, variables: PolicyVariables, environment: Environment): void {
  const { name = '', expression = '' } = variable
  if (name.trim() === '') faults.required(`${path}.name`, 'name is not specified')
  else if (!identifier.test(name) || reserved.has(name)) faults.invalid(`${path}.name`, name, 'must be a valid CEL identifier')
  if (expression.trim() === '') {
    faults.required(`${path}.expression`, 'expression is not specified')
    return
  }
  const error = variables.declare(environment, name, expression)
  if (error !== undefined) faults.invalid(`${path}.expression`, expression, error)
}

/** Validates the match conditions of a policy or webhook. */
export function matchConditionFaults(
  faults: FieldErrors,
  path: string,
  conditions: readonly MatchCondition[],
  environment: Environment,
): void {
  if (conditions.length > conditionsMax) faults.tooMany(path, conditions.length, conditionsMax)
  const seen = new Set<string>()
  for (const [i, { name = '', expression = '' }] of conditions.entries()) {
    const at = `${path}[${i}]`
    if (expression.trim() === '') faults.required(`${at}.expression`)
    else {
      const compiled = compileExpression(environment, expression, [boolType])
      if ('fault' in compiled) faults.invalid(`${at}.expression`, expression, compiled.fault)
    }
    if (name === '') faults.required(`${at}.name`)
    else if (!isQualifiedName(name)) faults.invalid(`${at}.name`, name, 'must be a qualified name')
    if (name !== '' && seen.has(name)) faults.duplicate(`${at}.name`, name)
    seen.add(name)
  }
}

const notFoundActions = new Set(['Allow', 'Deny'])

export interface BindingSpec {
  readonly policyName?: string
  readonly paramRef?: ParamRef
  readonly matchResources?: MatchResources
}

export function bindingFaults(faults: FieldErrors, { policyName = '', paramRef, matchResources }: BindingSpec): void {
  if (policyName === '') faults.required('spec.policyName')
  else mustBeSubdomain(faults, 'spec.policyName', policyName)
  if (paramRef) {
    const { name = '', selector, parameterNotFoundAction } = paramRef
    const isNameOfPath = !/[/%]/.test(name) && name !== '.' && name !== '..'
    if (!isNameOfPath) faults.invalid('spec.paramRef.name', name, `must not be '.' or '..', and must not contain '/' or '%'`)
    const exclude = (member: string) => {
      if (name !== '' && selector) faults.forbidden(`spec.paramRef.${member}`, 'name and selector are mutually exclusive')
    }
    exclude('name')
    labelSelectorFaults(faults, 'spec.paramRef.selector', selector)
    exclude('selector')
    if (name === '' && !selector) faults.required('spec.paramRef', 'one of name or selector must be specified')
    if (!parameterNotFoundAction) faults.required('spec.paramRef.parameterNotFoundAction')
    else if (!notFoundActions.has(parameterNotFoundAction))
      faults.notSupported('spec.paramRef.parameterNotFoundAction', parameterNotFoundAction, notFoundActions)
  }
  if (matchResources) matchResourcesFaults(faults, 'spec.matchResources', matchResources)
}

/** An update that leaves the spec unchanged does not revalidate its expressions. */
export function isSameSpec(object: { readonly spec?: unknown }, old: { readonly spec?: unknown }): boolean {
  return sameJson(object.spec ?? null, old.spec ?? null)
}
