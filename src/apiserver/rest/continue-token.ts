/** The token with which a client requests the next page of a list. */
import { badRequest, expired, StatusError } from '../../api/status.js'
import { messageOf } from '../../base/errors.js'

export interface Position {
  /** Is undefined to continue at the latest revision. */
  readonly revision: number | undefined
  readonly after: string
}

/** The revision in a continue token that means "the latest". */
const presentState = -1

/** Returns the 410 error for a compacted continue token. It includes a new token for clients that accept an inconsistent list. */
export function expiredToken(after: string): StatusError {
  const { status } = expired(
    'The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.',
  )
  return new StatusError({ ...status, metadata: { continue: makeToken(presentState, after) } })
}

const tokenVersion = 'meta.k8s.io/v1'

export function makeToken(revision: number, after: string): string {
  return Buffer.from(JSON.stringify({ v: tokenVersion, rv: revision, start: after })).toString('base64url')
}

export function parseToken(token: string, asked: string | null): Position {
  if (asked !== null && asked !== '' && asked !== '0') throw badRequest('specifying resource version is not allowed when using continue')
  const invalidToken = (why: string) => badRequest(`invalid continue token: continue key is not valid: ${why}`)
  let value: { v?: unknown; rv?: unknown; start?: unknown }
  try {
    const bytes = Uint8Array.from(atob(token.replace(/-/g, '+').replace(/_/g, '/')), (char) => char.charCodeAt(0))
    value = (JSON.parse(new TextDecoder().decode(bytes)) ?? {}) as typeof value
  } catch (error) {
    throw invalidToken(messageOf(error))
  }
  const { v = '', rv = 0, start = '' } = value
  if (v !== tokenVersion) throw invalidToken(`server does not recognize this encoded version ${String(v)}`)
  if (typeof rv !== 'number' || !Number.isSafeInteger(rv) || rv === 0)
    throw invalidToken(`incorrect encoded start resourceVersion (version ${tokenVersion})`)
  if (typeof start !== 'string' || start === '') throw invalidToken(`encoded start key empty (version ${tokenVersion})`)
  // Reject path segments that could escape the resource's key prefix.
  if (start.split('/').some((part, index) => part === '.' || part === '..' || (part === '' && index > 0))) throw invalidToken(start)
  return { revision: rv === presentState ? undefined : rv, after: start }
}
