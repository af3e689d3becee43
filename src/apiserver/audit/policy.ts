/** Evaluates an audit.k8s.io/v1 Policy. The first matching rule sets the audit level, which is None if no rule matches. */
import type { FieldErrors } from '../../api/validation/field-errors.js'
import { isSubdomain } from '../../api/validation/names.js'
import type { Attributes } from '../authz/authorizer.js'
import { type ConfigKind, readConfigFile } from '../config-file/config-file.js'
import { flag, list, object, optional, type Reader, text, type ValueOf } from '../config-file/shape.js'
import { type AuditLevel, auditLevels, type AuditStage, auditStages } from './event.js'

const anything: Reader<unknown> = { shape: 'any', decode: (value) => value }

const policyShape = object({
  metadata: anything,
  omitStages: list(text),
  omitManagedFields: flag,
  rules: list(
    object({
      level: text,
      users: list(text),
      userGroups: list(text),
      verbs: list(text),
      resources: list(object({ group: text, resources: list(text), resourceNames: list(text) })),
      namespaces: list(text),
      nonResourceURLs: list(text),
      omitStages: list(text),
      omitManagedFields: optional(flag),
    }),
  ),
})

type Policy = ValueOf<typeof policyShape>
type Rule = Policy['rules'][number]

export interface AuditDecision {
  readonly level: AuditLevel
  readonly omitStages: ReadonlySet<AuditStage>
  readonly omitManagedFields: boolean
}

/** Decides how to audit a request. `user` is absent if authentication failed. */
export type AuditPolicy = (attributes: Omit<Attributes, 'user'> & Partial<Pick<Attributes, 'user'>>) => AuditDecision

const policyKind: ConfigKind<Policy> = {
  apiVersions: ['audit.k8s.io/v1'],
  kind: 'Policy',
  read: policyShape,
  validate(policy, errors) {
    if (policy.rules.length === 0) errors.required('rules', 'an audit policy must have at least one rule')
    validateStage(errors, 'omitStages', policy.omitStages)
    for (const [index, rule] of policy.rules.entries()) validateRule(errors, `rules[${index}]`, rule)
  },
}

/** Parses a policy file. Throws a QuorateError if it is invalid. */
export function readAuditPolicy(textOfFile: string, source: string): AuditPolicy {
  return auditPolicyOf(readConfigFile(textOfFile, source, policyKind))
}

function auditPolicyOf(policy: Policy): AuditPolicy {
  const decisionOf = (level: AuditLevel, rule?: Rule): AuditDecision => ({
    level,
    omitStages: new Set([...policy.omitStages, ...(rule?.omitStages ?? [])] as AuditStage[]),
    omitManagedFields: rule?.omitManagedFields ?? policy.omitManagedFields,
  })
  const rules = policy.rules.map((rule) => ({ rule, decision: decisionOf(rule.level as AuditLevel, rule) }))
  const nothing = decisionOf('None')
  return (attributes) => rules.find(({ rule }) => ruleMatches(rule, attributes))?.decision ?? nothing
}

function ruleMatches(rule: Rule, { user, verb, resource, path = '' }: Parameters<AuditPolicy>[0]): boolean {
  if (rule.users.length > 0 && !(user && rule.users.includes(user.name))) return false
  if (rule.userGroups.length > 0 && !user?.groups.some((group) => rule.userGroups.includes(group))) return false
  if (rule.verbs.length > 0 && !rule.verbs.includes(verb)) return false
  if (rule.namespaces.length > 0 || rule.resources.length > 0) {
    if (!resource) return false
    if (rule.namespaces.length > 0 && !rule.namespaces.includes(resource.namespace)) return false
    return rule.resources.length === 0 || rule.resources.some((some) => coversResource(some, resource))
  }
  return rule.nonResourceURLs.length === 0 || (!resource && rule.nonResourceURLs.some((url) => coversPath(url, path)))
}

function coversResource(
  { group, resources, resourceNames }: Rule['resources'][number],
  asked: NonNullable<Attributes['resource']>,
): boolean {
  if (group !== asked.group) return false
  if (resources.length === 0) return true
  if (resourceNames.length > 0 && !resourceNames.includes(asked.name)) return false
  const { resource, subresource } = asked
  const whole = subresource ? `${resource}/${subresource}` : resource
  return resources.some(
    (one) => one === '*' || one === whole || one === `${resource}/*` || (subresource !== '' && one === `*/${subresource}`),
  )
}

function coversPath(url: string, path: string): boolean {
  return url === path || (url.endsWith('*') && path.startsWith(url.slice(0, -1)))
}

function validateRule(errors: FieldErrors, path: string, rule: Rule): void {
  errors.word(`${path}.level`, rule.level, new Set(auditLevels))
  for (const [index, url] of rule.nonResourceURLs.entries()) {
    const at = `${path}.nonResourceURLs[${index}]`
    if (url === '*') continue
    if (!url.startsWith('/')) errors.invalid(at, url, "non-resource URL rules must begin with a '/' character")
    if (url.slice(0, -1).includes('*')) errors.invalid(at, url, "non-resource URL wildcards '*' must be the final character of the rule")
  }
  for (const [index, { group, resources, resourceNames }] of rule.resources.entries()) {
    const at = `${path}.resources[${index}]`
    if (group !== '' && !isSubdomain(group)) errors.invalid(`${at}.group`, group, 'must be the name of an API group, without a version')
    if (resourceNames.length > 0 && resources.length === 0)
      errors.invalid(`${at}.resourceNames`, resourceNames, 'using resourceNames requires at least one resource')
  }
  validateStage(errors, `${path}.omitStages`, rule.omitStages)
  if (rule.nonResourceURLs.length > 0 && (rule.resources.length > 0 || rule.namespaces.length > 0))
    errors.invalid(`${path}.nonResourceURLs`, rule.nonResourceURLs, 'rules cannot apply to both regular resources and non-resource URLs')
}

function validateStage(errors: FieldErrors, path: string, stages: readonly string[]): void {
  for (const [index, stage] of stages.entries())
    if (!(auditStages as readonly string[]).includes(stage)) errors.notSupported(`${path}[${index}]`, stage, auditStages)
}
