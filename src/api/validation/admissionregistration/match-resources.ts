/** Validates the MatchResources and rules of admission policies, bindings and webhooks. */
import type { MatchResources, NamedRuleWithOperations } from '../../types/admissionregistration-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { mustBePathSegment } from '../names.js'
import { validateLabelSelector } from '../selectors.js'

const matchPolicies = new Set(['Equivalent', 'Exact'])
const operations = new Set(['*', 'CONNECT', 'CREATE', 'DELETE', 'UPDATE'])
const scopes = new Set(['*', 'Cluster', 'Namespaced'])

export function validateMatchResources(errors: FieldErrors, path: string, match: MatchResources): void {
  if (match.matchPolicy === undefined) errors.required(`${path}.matchPolicy`)
  else errors.optionalWord(`${path}.matchPolicy`, match.matchPolicy, matchPolicies)
  if (match.namespaceSelector === undefined) errors.required(`${path}.namespaceSelector`)
  validateLabelSelector(errors, `${path}.namespaceSelector`, match.namespaceSelector)
  if (match.objectSelector === undefined) errors.required(`${path}.objectSelector`)
  validateLabelSelector(errors, `${path}.objectSelector`, match.objectSelector)
  for (const [i, rule] of (match.resourceRules ?? []).entries()) validateNamedRule(errors, `${path}.resourceRules[${i}]`, rule)
  for (const [i, rule] of (match.excludeResourceRules ?? []).entries())
    validateNamedRule(errors, `${path}.excludeResourceRules[${i}]`, rule)
}

function validateNamedRule(errors: FieldErrors, path: string, rule: NamedRuleWithOperations): void {
  const seen = new Set<string>()
  for (const [i, name] of (rule.resourceNames ?? []).entries()) {
    mustBePathSegment(errors, `${path}.resourceNames[${i}]`, name)
    if (seen.has(name)) errors.duplicate(`${path}.resourceNames[${i}]`, name)
    seen.add(name)
  }
  validateRule(errors, path, rule)
}

export function validateRule(errors: FieldErrors, path: string, rule: NamedRuleWithOperations): void {
  const { operations: wanted = [], apiGroups = [], apiVersions = [], resources = [], scope } = rule
  if (wanted.length === 0) errors.required(`${path}.operations`)
  if (hasWildcardAmongOthers(wanted)) errors.invalid(`${path}.operations`, wanted, "if '*' is present, must not specify other operations")
  for (const [i, operation] of wanted.entries())
    if (!operations.has(operation)) errors.notSupported(`${path}.operations[${i}]`, operation, operations)
  if (apiGroups.length === 0) errors.required(`${path}.apiGroups`)
  if (hasWildcardAmongOthers(apiGroups))
    errors.invalid(`${path}.apiGroups`, apiGroups, "if '*' is present, must not specify other API groups")
  if (apiVersions.length === 0) errors.required(`${path}.apiVersions`)
  if (hasWildcardAmongOthers(apiVersions))
    errors.invalid(`${path}.apiVersions`, apiVersions, "if '*' is present, must not specify other API versions")
  for (const [i, version] of apiVersions.entries()) if (version === '') errors.required(`${path}.apiVersions[${i}]`)
  validateResource(errors, `${path}.resources`, resources)
  if (scope !== undefined && !scopes.has(scope)) errors.notSupported(`${path}.scope`, scope, scopes)
}

function hasWildcardAmongOthers(values: readonly string[]): boolean {
  return values.length > 1 && values.includes('*')
}

/** Rejects resources that a wildcard in the list already covers, such as "pods" next to "*". */
function validateResource(errors: FieldErrors, path: string, resources: readonly string[]): void {
  if (resources.length === 0) errors.required(path)
  const wholes = new Set<string>()
  const subresources = new Set<string>()
  for (const [i, text] of resources.entries()) {
    if (text === '') {
      errors.required(`${path}[${i}]`)
      continue
    }
    const [resource = '', sub] = text.split(/\/(.*)/s)
    if (resource === '*' && sub === '*' && resources.length > 1)
      errors.invalid(path, resources, "if '*/*' is present, must not specify other resources")
    if (sub === undefined) continue
    if (wholes.has(resource)) errors.invalid(`${path}[${i}]`, text, `if '${resource}/*' is present, must not specify ${text}`)
    if (subresources.has(sub)) errors.invalid(`${path}[${i}]`, text, `if '*/${sub}' is present, must not specify ${text}`)
    if (sub === '*') wholes.add(resource)
    if (resource === '*') subresources.add(sub)
  }
  // Upstream checks only the last resource that has no subresource.
  const last = resources.filter((text) => text !== '' && !text.includes('/')).at(-1)
  if (resources.includes('*') && last !== '*')
    errors.invalid(path, resources, "if '*' is present, must not specify other resources without subresources")
}
