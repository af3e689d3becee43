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
import { bindingFaults, isSameSpec, policyFaults } from './policy-parts.js'

const patchTypes = new Set(['ApplyConfiguration', 'JSONPatch'])
const mutable = new Set(['*', 'CONNECT', 'CREATE', 'UPDATE'])
const reinvocationPolicies = new Set(['IfNeeded', 'Never'])

/** Adds the Object and JSONPatch types that mutation expressions use. */
export function withMutations(environment: Environment): Environment {
  return environment.extend({ libraries: [jsonPatchLibrary], resolveStruct: mutationStruct })
}

export const configurationType: Type = constructedObjectType
export const patchListType: Type = listOf(patchType)

function create(faults: FieldErrors, { spec }: MutatingAdmissionPolicy): void {
  const { mutations = [], reinvocationPolicy, ...rest } = spec ?? {}
  // Variables and match conditions cannot use the mutation types.
  const environment = withMutations(policyFaults(faults, rest).environment)
  mutableFaults(faults, 'spec.matchConstraints', rest.matchConstraints)
  if (mutations.length === 0) faults.required('spec.mutations', 'mutations must contain at least one item')
  for (const [i, mutation] of mutations.entries()) mutationFaults(faults, `spec.mutations[${i}]`, mutation, environment)
  if (!reinvocationPolicy) faults.required('spec.reinvocationPolicy')
  else if (!reinvocationPolicies.has(reinvocationPolicy))
    faults.notSupported('spec.reinvocationPolicy', reinvocationPolicy, reinvocationPolicies)
}

/** Rejects DELETE, which cannot be mutated. */
function mutableFaults(faults: FieldErrors, path: string, match: MatchResources | undefined): void {
  for (const { operations } of match?.resourceRules ?? [])
    for (const operation of operations ?? [])
      if (!mutable.has(operation)) faults.notSupported(`${path}.resourceRules.operations`, operation, mutable)
}

function mutationFaults(faults: FieldErrors, path: string, mutation: Mutation, environment: Environment): void {
  const { patchType: kind, applyConfiguration, jsonPatch } = mutation
  const check = (at: string, given: { readonly expression?: string } | undefined, type: Type) => {
    if (!given) faults.required(`${path}.${at}`, `must be specified when patchType is ${kind}`)
    else if (!given.expression?.trim()) faults.required(`${path}.${at}.expression`, 'expression is not specified')
    else {
      const compiled = compileExpression(environment, given.expression, [type])
      if ('fault' in compiled) faults.invalid(`${path}.${at}.expression`, given.expression, compiled.fault)
    }
  }
  if (!kind) faults.required(`${path}.patchType`)
  else if (!patchTypes.has(kind)) faults.notSupported(`${path}.patchType`, kind, patchTypes)
  else if (kind === 'ApplyConfiguration') {
    check('applyConfiguration', applyConfiguration, configurationType)
    if (jsonPatch) faults.invalid(`${path}.jsonPatch`, '{jsonPatch}', 'must not be specified when patchType is ApplyConfiguration')
  } else {
    check('jsonPatch', jsonPatch, patchListType)
    if (applyConfiguration)
      faults.invalid(`${path}.applyConfiguration`, '{applyConfiguration}', 'must not be specified when patchType is JSONPatch')
  }
}

export const mutatingAdmissionPolicyRules: KindRules<MutatingAdmissionPolicy> = {
  warnings: reservedNameWarnings,
  create,
  update(faults, policy, old) {
    if (!isSameSpec(policy, old)) create(faults, policy)
  },
}

function bindingRules(faults: FieldErrors, { spec }: MutatingAdmissionPolicyBinding): void {
  bindingFaults(faults, spec ?? {})
  mutableFaults(faults, 'spec.matchResources', spec?.matchResources)
}

export const mutatingAdmissionPolicyBindingRules: KindRules<MutatingAdmissionPolicyBinding> = {
  warnings: reservedNameWarnings,
  create: bindingRules,
  update: bindingRules,
}
