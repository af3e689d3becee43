/** Implements --cors-allowed-origins with upstream's headers (Fetch Standard, section 3.2). */
import { patternOf } from '../../api/cel/patterns.js'
import type { ApiRequest, Responder } from '../handler.js'

const methods = 'POST, GET, OPTIONS, PUT, DELETE, PATCH'
const headers = 'Content-Type, Content-Length, Accept-Encoding, X-CSRF-Token, Authorization, X-Requested-With, If-Modified-Since'

type Handle = (request: ApiRequest, responder: Responder) => void

/** Returns an error message for an invalid pattern. The host must be anchored at both ends, or longer names would match (CVE-2022-1996). */
export function checkOriginPattern(pattern: string): string | undefined {
  const compiled = patternOf(pattern)
  if (typeof compiled === 'string') return compiled
  const isPinned = /\^|\/\//.test(pattern) && /[$:]/.test(pattern)
  return isPinned ? undefined : 'regular expression does not pin to start/end of host in the origin header'
}

/** Wraps a handler to add CORS headers for allowed origins and to respond to their preflight requests. */
export function allowingOrigins(patterns: readonly string[], handle: Handle): Handle {
  const allowed = patterns.map(patternOf)
  return (request, responder) => {
    const [origin = ''] = request.headerValues('origin')
    if (origin === '' || !allowed.some((pattern) => typeof pattern !== 'string' && pattern.test(origin))) return handle(request, responder)
    const added = {
      'access-control-allow-origin': origin,
      'access-control-allow-methods': methods,
      'access-control-allow-headers': headers,
      'access-control-expose-headers': 'Date',
      'access-control-allow-credentials': 'true',
    }
    if (request.method === 'OPTIONS') return responder.respond(204, added, [])
    handle(request, {
      ...responder,
      respond: (status, given, chunks) => responder.respond(status, { ...given, ...added }, chunks),
      stream: (status, given) => responder.stream(status, { ...given, ...added }),
    })
  }
}
