/** Builds the attributes of requests for the tests of authorizers. */
import type { UserInfo } from '../../authn/authenticator.js'
import type { Attributes, Authorizer, Decision } from '../authorizer.js'

const verbs = ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete', 'deletecollection', 'impersonate']

export const allVerbs = verbs.join(' ')

/**
 * A target is a path, or "RESOURCE[/SUBRESOURCE][.GROUP] [NAMESPACE/][NAME][?FIELD_SELECTOR]", as in "pods/log default/web" and
 * "deployments.apps default/".
 */
export function attributes(user: UserInfo, verb: string, target: string): Attributes {
  if (target.startsWith('/')) return { user, verb, path: target }
  const pattern = /^(\w+)(?:\/(\w+))?(?:\.([\w.]+))? ?(?:([\w-]+)\/)?([\w-]*)(?:\?(.*))?$/
  const [, resource, subresource = '', group = '', namespace = '', name, fieldSelector] = pattern.exec(target)
  return { user, verb, resource: { group, version: 'v1', resource, subresource, namespace, name, fieldSelector } }
}

/** Returns the verbs that a synchronous authorizer allows, separated by spaces. */
export function allowedVerbs(authorizer: Authorizer, user: UserInfo, target: string): string {
  const outcomes = verbs.map((verb) => (authorizer.authorize(attributes(user, verb, target)) as Decision).outcome)
  if (outcomes.some((outcome) => outcome !== 'allow' && outcome !== 'no opinion'))
    throw new Error(`the authorizer must leave the decision to others: ${outcomes}`)
  return verbs.filter((_, at) => outcomes[at] === 'allow').join(' ')
}
