/** Roles and their bindings (rbac.authorization.k8s.io/v1). */
import type { ClusterRole, ClusterRoleBinding, PolicyRule, Role, RoleBinding, Subject } from '../../types/rbac-v1.js'
import { sameJson } from '../../same-json.js'
import { FieldErrors } from '../field-errors.js'
import { type KindRules, sameRules } from '../kind-rules.js'
import { mustBePathSegment, mustBeSubdomain } from '../names.js'
import { validateLabelSelector } from '../selectors.js'

const group = 'rbac.authorization.k8s.io'

function validateRules(errors: FieldErrors, rules: readonly PolicyRule[] | null | undefined, namespaced: boolean): void {
  for (const [i, rule] of (rules ?? []).entries()) {
    const at = `rules[${i}]`
    const { verbs, apiGroups, resources, resourceNames, nonResourceURLs } = rule
    if (!verbs?.length) errors.required(`${at}.verbs`, 'verbs must contain at least one value')
    if (nonResourceURLs?.length) {
      if (namespaced) errors.invalid(`${at}.nonResourceURLs`, nonResourceURLs, 'namespaced rules cannot apply to non-resource URLs')
      if (apiGroups?.length || resources?.length || resourceNames?.length)
        errors.invalid(`${at}.nonResourceURLs`, nonResourceURLs, 'rules cannot apply to both regular resources and non-resource URLs')
      continue
    }
    if (!apiGroups?.length) errors.required(`${at}.apiGroups`, 'resource rules must supply at least one api group')
    if (!resources?.length) errors.required(`${at}.resources`, 'resource rules must supply at least one resource')
  }
}

export const roleRules: KindRules<Role> = sameRules((errors, { rules }) => validateRules(errors, rules, true))

export const clusterRoleRules: KindRules<ClusterRole> = sameRules((errors, { rules, aggregationRule }) => {
  validateRules(errors, rules, false)
  if (!aggregationRule) return
  const path = 'aggregationRule.clusterRoleSelectors'
  const selectors = aggregationRule.clusterRoleSelectors ?? []
  if (selectors.length === 0) errors.required(path, 'at least one clusterRoleSelector required if aggregationRule is non-nil')
  for (const [i, selector] of selectors.entries()) {
    const trial = new FieldErrors()
    validateLabelSelector(trial, `${path}[${i}]`, selector)
    errors.addAll(trial.list)
    if (trial.count > 0) errors.invalid(`${path}[${i}]`, selector, 'invalid label selector')
  }
})

function validateSubject(errors: FieldErrors, path: string, subject: Subject, namespaced: boolean): void {
  const { kind, name = '', apiGroup = '', namespace = '' } = subject
  if (name === '') errors.required(`${path}.name`)
  if (kind === 'ServiceAccount') {
    if (name !== '') mustBeSubdomain(errors, `${path}.name`, name)
    if (apiGroup !== '') errors.notSupported(`${path}.apiGroup`, apiGroup, [''])
    if (!namespaced && namespace === '') errors.required(`${path}.namespace`)
  } else if (kind === 'User' || kind === 'Group') {
    if (apiGroup !== group) errors.notSupported(`${path}.apiGroup`, apiGroup, [group])
  } else errors.notSupported(`${path}.kind`, kind, ['ServiceAccount', 'User', 'Group'])
}

function validateBinding(errors: FieldErrors, { roleRef, subjects }: RoleBinding | ClusterRoleBinding, namespaced: boolean): void {
  const { apiGroup = '', kind = '', name = '' } = roleRef ?? {}
  if (apiGroup !== group) errors.notSupported('roleRef.apiGroup', apiGroup, [group])
  const kinds = namespaced ? ['Role', 'ClusterRole'] : ['ClusterRole']
  if (!kinds.includes(kind)) errors.notSupported('roleRef.kind', kind, kinds)
  if (name === '') errors.required('roleRef.name')
  else mustBePathSegment(errors, 'roleRef.name', name)
  for (const [i, subject] of (subjects ?? []).entries()) validateSubject(errors, `subjects[${i}]`, subject, namespaced)
}

function bindingRules<T extends RoleBinding | ClusterRoleBinding>(namespaced: boolean): KindRules<T> {
  return {
    create: (errors, binding) => validateBinding(errors, binding, namespaced),
    update(errors, binding, old) {
      validateBinding(errors, binding, namespaced)
      if (!sameJson(binding.roleRef, old.roleRef)) errors.invalid('roleRef', binding.roleRef, 'cannot change roleRef')
    },
  }
}

export const roleBindingRules = bindingRules<RoleBinding>(true)
export const clusterRoleBindingRules = bindingRules<ClusterRoleBinding>(false)
