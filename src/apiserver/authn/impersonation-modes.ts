/**
 * Authorizes impersonation. Constrained impersonation (KEP-5284, on by default since v1.36) has a mode for each type of user and also
 * authorizes the specific request. The legacy `impersonate` verb applies to all requests.
 */
import type { Attributes, Authorizer } from '../authz/authorizer.js'
import { forbiddenRequest } from '../authz/forbidden.js'
import { AccessError } from '../../api/status.js'
import { nodeUserPrefix } from '../../api/well-known.js'
import { isDomainPrefixedPath, isSubdomain } from '../../api/validation/names.js'
import type { UserInfo } from './authenticator.js'
import { boundNode, groupsOf, parseUserName } from './service-account/claims.js'

/** The user exactly as the Impersonate-* headers specify it. */
export interface RequestedUser {
  readonly name: string
  readonly uid: string
  readonly groups: readonly string[]
  readonly extra: Readonly<Record<string, readonly string[]>>
}

export interface Impersonation {
  readonly real: UserInfo
  readonly wanted: RequestedUser
  /** The attributes of the request to perform as the impersonated user. */
  readonly request: Attributes
  readonly authorizer: Authorizer
}

type Resource = NonNullable<Attributes['resource']>

interface Mode {
  readonly name: string
  /** Returns true if the mode applies to the requested user. */
  applies(wanted: RequestedUser, real: UserInfo): boolean
}

const authenticationGroup = 'authentication.k8s.io'

const nodeOf = (name: string): string | undefined => {
  const node = name.startsWith(nodeUserPrefix) ? name.slice(nodeUserPrefix.length) : ''
  return isSubdomain(node) ? node : undefined
}
const isNameAlone = ({ uid, groups, extra }: RequestedUser) => uid === '' && groups.length === 0 && Object.keys(extra).length === 0

const associatedNode = 'associated-node'
const modes: readonly Mode[] = [
  {
    // A node agent impersonates the node that it runs on.
    name: associatedNode,
    applies(wanted, real) {
      const node = nodeOf(wanted.name)
      return isNameAlone(wanted) && node !== undefined && parseUserName(real.name) !== undefined && boundNode(real.extra) === node
    },
  },
  { name: 'arbitrary-node', applies: (wanted) => isNameAlone(wanted) && nodeOf(wanted.name) !== undefined },
  { name: 'serviceaccount', applies: (wanted) => isNameAlone(wanted) && parseUserName(wanted.name) !== undefined },
  { name: 'user-info', applies: ({ name }) => nodeOf(name) === undefined && parseUserName(name) === undefined },
]

/**
 * Authorizes the impersonation and returns the impersonated user's groups. On denial, it throws the Forbidden error of the first applicable
 * constrained mode. The legacy verb is always tried first. Upstream starts with the user's last successful mode, which makes its result
 * depend on earlier requests.
 */
export async function allowedGroups(impersonation: Impersonation): Promise<readonly string[]> {
  const { real, wanted } = impersonation
  const denials: AccessError[] = []
  for (const mode of [undefined, ...modes.filter(({ applies }) => applies(wanted, real))]) {
    try {
      return await (mode ? constrained(impersonation, mode.name) : unconstrained(impersonation))
    } catch (error) {
      if (!(error instanceof AccessError)) throw error
      denials.push(error)
    }
  }
  throw denials[1] ?? denials[0]
}

async function unconstrained(impersonation: Impersonation): Promise<readonly string[]> {
  const { wanted } = impersonation
  const account = parseUserName(wanted.name)
  const subject = account ? of('', 'serviceaccounts', account.name, account.namespace) : of('', 'users', wanted.name)
  await allow(impersonation, 'impersonate', [subject, ...partsOf(wanted, '')])
  return wanted.groups.length === 0 && account ? groupsOf(account.namespace) : wanted.groups
}

async function constrained(impersonation: Impersonation, mode: string): Promise<readonly string[]> {
  const { real, wanted, request, authorizer } = impersonation
  const user = mode === associatedNode ? withoutValues(real) : real
  await allowOne(authorizer, { ...request, user, verb: `impersonate-on:${mode}:${request.verb}` })
  const verb = `impersonate:${mode}`
  const [node, account] = [nodeOf(wanted.name), parseUserName(wanted.name)]
  const subject = node
    ? of(authenticationGroup, 'nodes', mode === associatedNode ? '*' : node)
    : account
      ? of(authenticationGroup, 'serviceaccounts', account.name, account.namespace)
      : of(authenticationGroup, 'users', wanted.name)
  const unfit = disallowedAttribute(wanted)
  const parts = partsOf(wanted, authenticationGroup)
  await allow({ ...impersonation, real: user }, verb, [subject, ...(unfit ? [] : parts)])
  if (unfit) throw forbiddenRequest({ user, verb, resource: unfit.resource }, unfit.why)
  return node ? ['system:nodes'] : account ? groupsOf(account.namespace) : wanted.groups
}

/** Returns the first group or extra that constrained impersonation never allows. */
function disallowedAttribute({ groups, extra }: RequestedUser): { resource: Resource; why: string } | undefined {
  const group = of(authenticationGroup, 'groups', '')
  if (groups.includes('')) return { resource: group, why: 'impersonating the empty string group is not allowed' }
  const masters = 'system:masters'
  if (groups.includes(masters)) return { resource: { ...group, name: masters }, why: `impersonating the ${masters} group is not allowed` }
  const resource = of(authenticationGroup, 'userextras', '')
  for (const [key, values] of Object.entries(extra)) {
    if (!isDomainPrefixedPath(key)) return { resource, why: 'impersonating an invalid key in extra is not allowed' }
    if (values.includes('')) return { resource, why: 'impersonating the empty string value in extra is not allowed' }
  }
  return undefined
}

function partsOf({ uid, groups, extra }: RequestedUser, groupsGroup: string): Resource[] {
  return [
    ...(uid ? [of(authenticationGroup, 'uids', uid)] : []),
    ...groups.map((group) => of(groupsGroup, 'groups', group)),
    ...Object.entries(extra).flatMap(([key, values]) =>
      values.map((value) => ({ ...of(authenticationGroup, 'userextras', value), subresource: key })),
    ),
  ]
}

/** Replaces the user's extras with a list of their keys, because the associated-node permission does not depend on the specific node. */
function withoutValues(user: UserInfo): UserInfo {
  return { ...user, extra: { 'authentication.kubernetes.io/associated-node-keys': Object.keys(user.extra ?? {}).sort() } }
}

function of(group: string, resource: string, name: string, namespace = ''): Resource {
  return { group, version: 'v1', resource, subresource: '', namespace, name }
}

async function allow({ real, authorizer }: Impersonation, verb: string, resources: readonly Resource[]): Promise<void> {
  for (const resource of resources) await allowOne(authorizer, { user: real, verb, resource })
}

async function allowOne(authorizer: Authorizer, asked: Attributes): Promise<void> {
  const { outcome, reason } = await authorizer.authorize(asked)
  if (outcome !== 'allow') throw forbiddenRequest(asked, reason)
}
