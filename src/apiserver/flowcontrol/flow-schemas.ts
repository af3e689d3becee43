/**
 * Matches requests to FlowSchemas (KEP-1040). The lowest matchingPrecedence wins, and names break ties. Schemas are compiled because
 * matching runs for every request.
 */
import type {
  FlowSchema,
  NonResourcePolicyRule,
  PolicyRulesWithSubjects,
  ResourcePolicyRule,
  Subject,
} from '../../api/types/flowcontrol-v1.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { RequestInfo } from '../request-info.js'

export type Test<T> = (of: T) => boolean

export interface CompiledSchema {
  readonly schema: FlowSchema
  /** Returns the matcher for a user's requests, or undefined if no rule names the user. It depends only on the name and groups. */
  of(user: UserInfo): Test<RequestInfo> | undefined
  /** Returns the flow distinguisher, which is empty if all requests form one flow. */
  distinguish(user: UserInfo, info: RequestInfo): string
}

export function inPrecedence(schemas: readonly FlowSchema[]): FlowSchema[] {
  const precedence = ({ spec }: FlowSchema) => spec?.matchingPrecedence ?? 1000
  return schemas.toSorted((a, b) => precedence(a) - precedence(b) || ((a.metadata.name ?? '') < (b.metadata.name ?? '') ? -1 : 1))
}

export function compileSchema(schema: FlowSchema): CompiledSchema {
  const rules = (schema.spec?.rules ?? []).map(compileRules)
  const by = schema.spec?.distinguisherMethod?.type
  return {
    schema,
    of(user) {
      const own = rules.filter(({ isMeant }) => isMeant(user))
      return own.length === 0 ? undefined : (info) => own.some(({ matches }) => matches(info))
    },
    distinguish: (user, info) => (by === 'ByUser' ? user.name : by === 'ByNamespace' ? info.namespace : ''),
  }
}

function compileRules({ subjects, resourceRules = [], nonResourceRules = [] }: PolicyRulesWithSubjects) {
  const ofResources = resourceRules.map(compileResourceRule)
  const ofPaths = nonResourceRules.map(compileNonResourceRule)
  return {
    isMeant: compileSubjects(subjects),
    matches: (info: RequestInfo) => (info.isResource ? ofResources : ofPaths).some((rule) => rule(info)),
  }
}

const serviceAccountPrefix = 'system:serviceaccount:'

function compileSubjects(subjects: readonly Subject[]): Test<UserInfo> {
  const groups = new Set(subjects.flatMap(({ kind, group }) => (kind === 'Group' && group ? [group.name] : [])))
  const users = new Set(subjects.flatMap((subject) => nameOf(subject) ?? []))
  const everyone = users.has('*') || groups.has('*')
  const namespaces = subjects.flatMap(({ kind, serviceAccount }) =>
    kind === 'ServiceAccount' && serviceAccount?.name === '*' ? [`${serviceAccountPrefix}${serviceAccount.namespace}:`] : [],
  )
  return ({ name, groups: own }) =>
    everyone ||
    (users.size > 0 && users.has(name)) ||
    (groups.size > 0 && own.some((group) => groups.has(group))) ||
    namespaces.some((prefix) => name.startsWith(prefix))
}

/** Returns the username of a subject, or undefined for a group or a ServiceAccount wildcard. */
function nameOf({ kind, user, serviceAccount }: Subject): string | undefined {
  if (kind === 'User') return user?.name
  if (kind !== 'ServiceAccount' || !serviceAccount || serviceAccount.name === '*') return undefined
  return `${serviceAccountPrefix}${serviceAccount.namespace}:${serviceAccount.name}`
}

function compileResourceRule(rule: ResourcePolicyRule): Test<RequestInfo> {
  const [verb, group, resource, namespace] = [rule.verbs, rule.apiGroups, rule.resources, rule.namespaces ?? []].map(anyOf)
  return (info) =>
    !!verb?.(info.verb) &&
    !!group?.(info.group) &&
    !!resource?.(info.subresource === '' ? info.resource : `${info.resource}/${info.subresource}`) &&
    (info.namespace === '' ? rule.clusterScope === true : !!namespace?.(info.namespace))
}

function compileNonResourceRule({ verbs, nonResourceURLs }: NonResourcePolicyRule): Test<RequestInfo> {
  const verb = anyOf(verbs)
  const isExact = anyOf(nonResourceURLs)
  const prefixes = nonResourceURLs.filter((url) => url.endsWith('/*')).map((url) => url.slice(0, -1))
  return (info) => verb(info.verb) && (isExact(info.path) || prefixes.some((prefix) => info.path.startsWith(prefix)))
}

function anyOf(values: readonly string[]): Test<string> {
  if (values.includes('*')) return () => true
  const known = new Set(values)
  return (value) => known.has(value)
}
