import type { Environment } from '../../cel/environment.js'
import { compileExpression } from '../../cel/kubernetes/admission.js'
import { jsonPatchLibrary, constructedObjectType, mutationStruct, patchType } from '../../cel/kubernetes/mutation.js'
import { listOf, type Type } from '../../cel/types.js'
import type {
  MatchResources,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  Mutation,
} from '../../types/admissionregistration-v1.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { reservedNameWarnings } from './reserved-name.js'
import { validateBinding, isSameSpec, validatePolicy } from './policy-parts.js'

const patchTypes = new Set(['ApplyConfiguration', 'JSONPatch'])
const mutable = new Set(['*', 'CONNECT', 'CREATE', 'UPDATE'])
const reinvocationPolicies = new Set(['IfNeeded', 'Never'])

/** Adds the Object and JSONPatch types that mutation expressions use. */
export function withMutations(environment: Environment): Environment {
  return environment.extend({ libraries: [jsonPatchLibrary], resolveStruct: mutationStruct })
}

export const configurationType: Type = constructedObjectType
export const patchListType: Type = listOf(patchType)

function create(errors: FieldErrors, { spec }: MutatingAdmissionPolicy): void {
  const { mutations = [], reinvocationPolicy, ...rest } = spec ?? {}
  // Variables and match conditions cannot use the mutation types.
  const environment = withMutations(validatePolicy(errors, rest).environment)
  validateMutable(errors, 'spec.matchConstraints', rest.matchConstraints)
  if (mutations.length === 0) errors.required('spec.mutations', 'mutations must contain at least one item')
  for (const [i, mutation] of mutations.entries()) validateMutation(errors, `spec.mutations[${i}]`, mutation, environment)
  if (!reinvocationPolicy) errors.required('spec.reinvocationPolicy')
  else if (!reinvocationPolicies.has(reinvocationPolicy))
    errors.notSupported('spec.reinvocationPolicy', reinvocationPolicy, reinvocationPolicies)
}

/** Rejects DELETE, which cannot be mutated. */
function validateMutable(errors: FieldErrors, path: string, match: MatchResources | undefined): void {
  for (const { operations } of match?.resourceRules ?? [])
    for (const operation of operations ?? [])
      if (!mutable.has(operation)) errors.notSupported(`${path}.resourceRules.operations`, operation, mutable)
}

function validateMutation(errors: FieldErrors, path: string, mutation: Mutation, environment: Environment): void {
  const { patchType: kind, applyConfiguration, jsonPatch } = mutation
  const check = (at: string, given: { readonly expression?: string } | undefined, type: Type) => {
    if (!given) errors.required(`${path}.${at}`, `must be specified when patchType is ${kind}`)
    else if (!given.expression?.trim()) errors.required(`${path}.${at}.expression`, 'expression is not specified')
    else {
      const compiled = compileExpression(environment, given.expression, [type])
      if ('error' in compiled) errors.invalid(`${path}.${at}.expression`, given.expression, compiled.error)
    }
  }
  if (!kind) errors.required(`${path}.patchType`)
  else if (!patchTypes.has(kind)) errors.notSupported(`${path}.patchType`, kind, patchTypes)
  else if (kind === 'ApplyConfiguration') {
    check('applyConfiguration', applyConfiguration, configurationType)
    if (jsonPatch) errors.invalid(`${path}.jsonPatch`, '{jsonPatch}', 'must not be specified when patchType is ApplyConfiguration')
  } else {
    check('jsonPatch', jsonPatch, patchListType)
    if (applyConfiguration)
      errors.invalid(`${path}.applyConfiguration`, '{applyConfiguration}', 'must not be specified when patchType is JSONPatch')
  }
}

export const mutatingAdmissionPolicyRules: KindRules<MutatingAdmissionPolicy> = {
  warnings: reservedNameWarnings,
  create,
  update(errors, policy, old) {
    if (!isSameSpec(policy, old)) create(errors, policy)
  },
}

function bindingRules(errors: FieldErrors, { spec }: MutatingAdmissionPolicyBinding): void {
  validateBinding(errors, spec ?? {})
  validateMutable(errors, 'spec.matchResources', spec?.matchResources)
}

export const mutatingAdmissionPolicyBindingRules: KindRules<MutatingAdmissionPolicyBinding> = {
  warnings: reservedNameWarnings,
  create: bindingRules,
  update: bindingRules,
}
