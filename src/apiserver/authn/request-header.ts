import type { Authenticator, Credentials } from './authenticator.js'
import { headerText } from './header-text.js'

/** The values of the --requestheader-* flags. */
export interface RequestHeaderOptions {
  /** --requestheader-username-headers, lower case. */
  readonly usernameHeaders: readonly string[]
  readonly uidHeaders: readonly string[]
  readonly groupHeaders: readonly string[]
  readonly extraHeaderPrefixes: readonly string[]
  /** The common names of trusted proxies (--requestheader-allowed-names). An empty list allows any certificate from the front proxy CA. */
  readonly allowedNames: readonly string[]
}

/** Authenticates requests from a trusted front proxy, which passes the user's identity in headers. */
export function requestHeader(options: RequestHeaderOptions): Authenticator {
  return {
    name: 'request header',
    authenticate(from) {
      const proxy = from.frontProxyCertificate
      if (!proxy || (options.allowedNames.length > 0 && !options.allowedNames.includes(proxy.commonName))) return undefined
      const first = (names: readonly string[]) =>
        names.map((name) => headerText(from.headerValues?.(name)[0] ?? from.header(name) ?? '')).find((value) => value)
      const name = first(options.usernameHeaders)
      if (!name) return undefined
      const uid = first(options.uidHeaders)
      const groups = options.groupHeaders.flatMap((header) => valuesOf(from, header))
      return { name, groups, extra: extraOf(from, options.extraHeaderPrefixes), ...(uid ? { uid } : {}) }
    },
  }
}

function extraOf(from: Credentials, prefixes: readonly string[]): Record<string, string[]> {
  const extra: Record<string, string[]> = Object.create(null) as Record<string, string[]>
  for (const header of from.headerNames?.() ?? []) {
    const prefix = prefixes.find((candidate) => header.length > candidate.length && header.startsWith(candidate))
    if (prefix) extra[decodeKey(header.slice(prefix.length))] = valuesOf(from, header)
  }
  return extra
}

/** Keys travel percent-encoded, since header names cannot hold "/" and the like. */
function decodeKey(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}

const valuesOf = (from: Credentials, header: string) => (from.headerValues?.(header) ?? []).filter((value) => value !== '').map(headerText)
