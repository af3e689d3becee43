import { badRequest } from '../../api/status.js'
import type { UserInfo } from './authenticator.js'
import { headerText } from './header-text.js'
import { allowedGroups, type Impersonation, type RequestedUser } from './impersonation-modes.js'

/** The Impersonate-* headers of a request. Values stay separate, because group names can contain commas. */
export interface ImpersonationHeaders {
  /** Every value of a header by lower-case name; empty when it is absent. */
  values(name: string): readonly string[]
  /** Lower-case names of all headers. */
  names(): Iterable<string>
}

const extraPrefix = 'impersonate-extra-'

/** Returns true if the request has an Impersonate-* header. This runs for every request, so it must be cheap. */
export function asksToImpersonate(headers: ImpersonationHeaders): boolean {
  for (const name of headers.names()) if (name.startsWith('impersonate-')) return true
  return false
}

/** Authorizes the impersonation and returns the impersonated user. Throws BadRequest or Forbidden. */
export async function impersonate(
  real: UserInfo,
  headers: ImpersonationHeaders,
  { request, authorizer }: Pick<Impersonation, 'request' | 'authorizer'>,
): Promise<UserInfo> {
  const [name = ''] = headers.values('impersonate-user').map(headerText)
  const groups = headers.values('impersonate-group').map(headerText)
  const [uid = ''] = headers.values('impersonate-uid').map(headerText)
  const extra = extraOf(headers)
  const hasExtra = Object.keys(extra).length > 0
  const wanted: RequestedUser = { name, uid, groups, extra }
  if (name === '') {
    if (groups.length > 0 || uid !== '' || hasExtra) throw badRequest(`requested ${describe(wanted)} without impersonating a user name`)
    return real
  }
  return {
    name,
    groups: completeGroups(name, await allowedGroups({ real, wanted, request, authorizer })),
    ...(uid ? { uid } : {}),
    ...(hasExtra ? { extra } : {}),
  }
}

/** Formats the requested user as upstream's error message does. */
function describe({ uid, groups, extra }: RequestedUser): string {
  const list = (values: readonly string[]) => `[]string{${values.map((value) => JSON.stringify(value)).join(', ')}}`
  const keys = Object.keys(extra).sort()
  const members = keys.map((key) => `${JSON.stringify(key)}:${list(extra[key] ?? [])}`).join(', ')
  const groupsText = groups.length > 0 ? list(groups) : '[]string(nil)'
  const extraText = keys.length > 0 ? `map[string][]string{${members}}` : 'map[string][]string(nil)'
  return `&user.DefaultInfo{Name:"", UID:${JSON.stringify(uid)}, Groups:${groupsText}, Extra:${extraText}}`
}

function completeGroups(name: string, groups: readonly string[]): readonly string[] {
  const anonymous = name === 'system:anonymous' || groups.includes('system:unauthenticated')
  const group = anonymous ? 'system:unauthenticated' : 'system:authenticated'
  return groups.includes(group) ? groups : [...groups, group]
}

function extraOf(headers: ImpersonationHeaders): Record<string, string[]> {
  const extra = Object.create(null) as Record<string, string[]>
  for (const header of headers.names()) {
    if (!header.startsWith(extraPrefix)) continue
    const key = decodeKey(header.slice(extraPrefix.length)).toLowerCase()
    extra[key] = [...(extra[key] ?? []), ...headers.values(header).map(headerText)]
  }
  return { ...extra }
}

function decodeKey(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
