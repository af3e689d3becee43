/** Finds the admission policies that can decide an outcome, and the ones that a copy cannot evaluate. */
import type { KubeObject, UnknownObject } from '../../api/object.js'
import type {
  MutatingAdmissionPolicy,
  NamedRuleWithOperations,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from '../../api/types/admissionregistration-v1.js'
import { objectsOfKind } from '../copy.js'
import { missingInputOf } from './expressions.js'

export interface Policy extends KubeObject {
  readonly spec?: ValidatingAdmissionPolicy['spec'] & MutatingAdmissionPolicy['spec']
}

const apiVersion = 'admissionregistration.k8s.io/v1'

/** Returns the bound policies that can change or deny a request for a pod. */
export function podPolicies(objects: readonly UnknownObject[]): Policy[] {
  return ['MutatingAdmissionPolicy', 'ValidatingAdmissionPolicy'].flatMap((kind) => {
    const bound = new Set(enforcingBindings(objects, kind).map(({ spec }) => spec?.policyName))
    return objectsOfKind<Policy>(objects, apiVersion, kind).filter(
      ({ metadata, spec }) => bound.has(metadata.name) && spec?.matchConstraints?.resourceRules?.some(coversPods),
    )
  })
}

/** Returns the bindings for a kind of policy, except those that only warn or audit. */
export function enforcingBindings(objects: readonly UnknownObject[], policyKind: string): Partial<ValidatingAdmissionPolicyBinding>[] {
  const bindings = objectsOfKind<Partial<ValidatingAdmissionPolicyBinding>>(objects, apiVersion, `${policyKind}Binding`)
  return bindings.filter(({ spec }) => spec?.validationActions?.includes('Deny') ?? true)
}

export function coversPods({ apiGroups = [], resources = [] }: NamedRuleWithOperations): boolean {
  const isCore = apiGroups.includes('') || apiGroups.includes('*')
  return isCore && resources.some((resource) => /^(pods|\*)(\/(eviction|binding|\*))?$/.test(resource))
}

/** Returns a phrase for an input that the policy needs and that a copy lacks. */
export function unmetNeedOf(policy: Policy): string | undefined {
  const paramKind = policy.spec?.paramKind
  return paramKind ? `parameters of kind ${paramKind.kind}` : missingInputOf(expressionsOf(policy))
}

/** Returns the expressions that decide the result of a policy. */
export function expressionsOf({ spec }: Policy): string[] {
  const { matchConditions = [], variables = [], validations = [], mutations = [] } = spec ?? {}
  const patches = mutations.flatMap(({ jsonPatch, applyConfiguration }) => jsonPatch ?? applyConfiguration ?? [])
  return [...matchConditions, ...variables, ...validations, ...patches].flatMap(({ expression }) => expression ?? [])
}

/** Returns the policy without the validations that a copy cannot evaluate, or undefined if its other parts need such input too. */
export function evaluablePart<P extends Policy>(policy: P): P | undefined {
  const validations = policy.spec?.validations?.filter(({ expression }) => !missingInputOf([expression ?? '']))
  const part = { ...policy, spec: { ...policy.spec, validations } }
  return unmetNeedOf(part) ? undefined : part
}
