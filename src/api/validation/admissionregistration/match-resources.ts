/** Validates the MatchResources and rules of admission policies, bindings and webhooks. */
import type { MatchResources, NamedRuleWithOperations } from '../../types/admissionregistration-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { mustBePathSegment } from '../names.js'
import { labelSelectorFaults } from '../selectors.js'

const matchPolicies = new Set(['Equivalent', 'Exact'])
const operations = new Set(['*', 'CONNECT', 'CREATE', 'DELETE', 'UPDATE'])
const scopes = new Set(['*', 'Cluster', 'Namespaced'])

export function matchResourcesFaults(faults: FieldErrors, path: string, match: MatchResources): void {
  if (match.matchPolicy === undefined) faults.required(`${path}.matchPolicy`)
  else faults.optionalWord(`${path}.matchPolicy`, match.matchPolicy, matchPolicies)
  if (match.namespaceSelector === undefined) faults.required(`${path}.namespaceSelector`)
  labelSelectorFaults(faults, `${path}.namespaceSelector`, match.namespaceSelector)
  if (match.objectSelector === undefined) faults.required(`${path}.objectSelector`)
  labelSelectorFaults(faults, `${path}.objectSelector`, match.objectSelector)
  for (const [i, rule] of (match.resourceRules ?? []).entries()) namedRuleFaults(faults, `${path}.resourceRules[${i}]`, rule)
  for (const [i, rule] of (match.excludeResourceRules ?? []).entries()) namedRuleFaults(faults, `${path}.excludeResourceRules[${i}]`, rule)
}

function namedRuleFaults(faults: FieldErrors, path: string, rule: NamedRuleWithOperations): void {
  const seen = new Set<string>()
  for (const [i, name] of (rule.resourceNames ?? []).entries()) {
    mustBePathSegment(faults, `${path}.resourceNames[${i}]`, name)
    if (seen.has(name)) faults.duplicate(`${path}.resourceNames[${i}]`, name)
    seen.add(name)
  }
  ruleFaults(faults, path, rule, true)
}

export function ruleFaults(faults: FieldErrors, path: string, rule: NamedRuleWithOperations, allowSubresources: boolean): void {
  const { operations: wanted = [], apiGroups = [], apiVersions = [], resources = [], scope } = rule
  if (wanted.length === 0) faults.required(`${path}.operations`)
  if (hasWildcardAmongOthers(wanted)) faults.invalid(`${path}.operations`, wanted, "if '*' is present, must not specify other operations")
  for (const [i, operation] of wanted.entries())
    if (!operations.has(operation)) faults.notSupported(`${path}.operations[${i}]`, operation, operations)
  if (apiGroups.length === 0) faults.required(`${path}.apiGroups`)
  if (hasWildcardAmongOthers(apiGroups))
    faults.invalid(`${path}.apiGroups`, apiGroups, "if '*' is present, must not specify other API groups")
  if (apiVersions.length === 0) faults.required(`${path}.apiVersions`)
  if (hasWildcardAmongOthers(apiVersions))
    faults.invalid(`${path}.apiVersions`, apiVersions, "if '*' is present, must not specify other API versions")
  for (const [i, version] of apiVersions.entries()) if (version === '') faults.required(`${path}.apiVersions[${i}]`)
  resourceFaults(faults, `${path}.resources`, resources, allowSubresources)
  if (scope !== undefined && !scopes.has(scope)) faults.notSupported(`${path}.scope`, scope, scopes)
}

function hasWildcardAmongOthers(values: readonly string[]): boolean {
  return values.length > 1 && values.includes('*')
}

/** Rejects resources that a wildcard in the list already covers, such as "pods" next to "*". */
function resourceFaults(faults: FieldErrors, path: string, resources: readonly string[], allowSubresources: boolean): void {
  if (resources.length === 0) faults.required(path)
  const wholes = new Set<string>()
  const subresources = new Set<string>()
  for (const [i, text] of resources.entries()) {
    if (text === '') {
      faults.required(`${path}[${i}]`)
      continue
    }
    const [resource = '', sub] = text.split('/', 2)
    if (resource === '*' && sub === '*' && resources.length > 1)
      faults.invalid(path, resources, "if '*/*' is present, must not specify other resources")
    if (sub === undefined) continue
    if (!allowSubresources) faults.invalid(`${path}[${i}]`, text, 'must not specify subresources')
    if (wholes.has(resource)) faults.invalid(`${path}[${i}]`, text, `if '${resource}/*' is present, must not specify ${text}`)
    if (subresources.has(sub)) faults.invalid(`${path}[${i}]`, text, `if '*/${sub}' is present, must not specify ${text}`)
    if (sub === '*') wholes.add(resource)
    if (resource === '*') subresources.add(sub)
  }
  // Upstream checks only the last resource that has no subresource.
  const last = resources.filter((text) => text !== '' && !text.includes('/')).at(-1)
  if (resources.includes('*') && last !== '*')
    faults.invalid(path, resources, "if '*' is present, must not specify other resources without subresources")
}
