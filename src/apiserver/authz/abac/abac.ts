/**
 * Implements ABAC (--authorization-policy-file). Each line is a policy, and any match allows the request. As upstream, changes need a
 * restart.
 */
import { messageOf, QuorateError } from '../../../base/errors.js'
import { describeFieldError } from '../../../api/status.js'
import type { UserInfo } from '../../authn/authenticator.js'
import { flag, object, text, type ValueOf, validateShape } from '../../config-file/shape.js'
import type { Attributes, Authorizer } from '../authorizer.js'

const apiVersion = 'abac.authorization.kubernetes.io/v1beta1'
const policyShape = object({
  user: text,
  group: text,
  readonly: flag,
  apiGroup: text,
  namespace: text,
  resource: text,
  nonResourcePath: text,
})
type Policy = ValueOf<typeof policyShape>

/** Throws QuorateError with the number of the line that is wrong. */
export function abacAuthorizer(textOfFile: string, source: string): Authorizer {
  const policies = textOfFile.split(/\r?\n/).flatMap((line, index) => {
    const trimmed = line.trim()
    return trimmed === '' || trimmed.startsWith('#') ? [] : [readPolicy(trimmed, `${source}, line ${index + 1}`)]
  })
  return {
    name: 'ABAC',
    authorize(attributes) {
      const allowed = policies.some((policy) => isSubject(policy, attributes.user) && allows(policy, attributes))
      return allowed ? { outcome: 'allow', reason: '' } : { outcome: 'no opinion', reason: 'No policy matched.' }
    },
    rulesFor(user, namespace) {
      const own = policies.filter((policy) => isSubject(policy, user) && isOne(policy.namespace, namespace))
      const verbs = (policy: Policy) => (policy.readonly ? ['get', 'list', 'watch'] : ['*'])
      return {
        resourceRules: own
          .filter(({ resource }) => resource !== '')
          .map((policy) => ({ verbs: verbs(policy), apiGroups: [policy.apiGroup], resources: [policy.resource] })),
        nonResourceRules: own
          .filter(({ nonResourcePath }) => nonResourcePath !== '')
          .map((policy) => ({ verbs: verbs(policy), nonResourceURLs: [policy.nonResourcePath] })),
        incomplete: false,
      }
    },
  }
}

function readPolicy(line: string, source: string): Policy {
  const fail = (what: string) =>
    new QuorateError('BadConfiguration', `${source}: ${what}`, {
      remedy: `Write each line as one JSON object with kind Policy and apiVersion ${apiVersion}.`,
    })
  let document: { readonly apiVersion?: unknown; readonly kind?: unknown; readonly spec?: unknown }
  try {
    document = (JSON.parse(line) ?? {}) as typeof document
  } catch (error) {
    throw fail(messageOf(error))
  }
  if (document.apiVersion !== apiVersion || document.kind !== 'Policy')
    throw fail(`no kind ${JSON.stringify(document.kind ?? '')} is registered for version ${JSON.stringify(document.apiVersion ?? '')}`)
  const errors = validateShape(policyShape, document.spec, 'spec')
  if (errors.length > 0) throw fail(errors.map((error) => describeFieldError(error, true)).join('; '))
  return policyShape.decode(document.spec)
}

const isOne = (pattern: string, value: string): boolean => pattern === '*' || pattern === value

/** Returns true if the user matches both `user` and `group`, where set. A policy with neither matches no user. */
function isSubject({ user, group }: Policy, { name, groups }: UserInfo): boolean {
  if (user === '' && group === '') return false
  // As upstream, a wildcard leaves out anonymous requests.
  if ((user === '*' || group === '*') && !groups.includes('system:authenticated')) return false
  return (user === '' || isOne(user, name)) && (group === '' || group === '*' || groups.includes(group))
}

const readingVerbs = new Set(['get', 'list', 'watch'])

function allows(policy: Policy, { verb, resource, path = '' }: Attributes): boolean {
  if (policy.readonly && !readingVerbs.has(verb)) return false
  if (resource)
    return (
      isOne(policy.namespace, resource.namespace) && isOne(policy.resource, resource.resource) && isOne(policy.apiGroup, resource.group)
    )
  const { nonResourcePath } = policy
  return nonResourcePath === path || (nonResourcePath.endsWith('*') && path.startsWith(nonResourcePath.slice(0, -1)))
}
