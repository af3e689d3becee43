import { decodeText } from '../../../base/decode-text.js'
import { isRecord } from '../../../base/record.js'
import type { AuthConfig } from './api/types.js'
import type { ImageName } from './image-name.js'
import type { PullSecret } from './pull-records/pull-records.js'

/** A credential for the images that match a pattern, from an image pull Secret or from a file on the node. */
export interface Credential {
  /** "registry[:port][/path]", each label of the host may have wildcards. */
  readonly pattern: string
  readonly auth: AuthConfig
  /** Absent for the node's own credentials, which every pod can use. */
  readonly secret?: PullSecret
}

/** The resolved imagePullSecrets of a pod. */
export interface PullSecrets {
  readonly credentials: readonly Credential[]
  /** The names of the Secrets that could not be read. */
  readonly missing: readonly string[]
}

const malformed = 'each registry must map to an object whose credentials are strings'

/** Returns the credentials in a Docker config.json. Throws an error that never quotes the document if it is malformed. */
export function credentialsOf(document: unknown): Credential[] {
  const auths = isRecord(document) ? (fieldOf(document, 'auths') ?? {}) : undefined
  if (!isRecord(auths)) throw new Error(malformed)
  return Object.entries(auths).flatMap(([server, entry]) => (entry === null ? [] : [{ pattern: patternOf(server), auth: authOf(entry) }]))
}

function authOf(entry: unknown): AuthConfig {
  const text = (name: string): string => {
    const value = isRecord(entry) ? (fieldOf(entry, name) ?? '') : undefined
    if (typeof value !== 'string') throw new Error(malformed)
    return value
  }
  const [auth, identityToken, registryToken] = ['auth', 'identitytoken', 'registrytoken'].map(text)
  return {
    // As in Kubernetes, "auth" overrides the separate fields.
    ...(auth ? decodeAuth(auth) : { username: text('username'), password: text('password') }),
    ...(identityToken ? { identityToken } : {}),
    ...(registryToken ? { registryToken } : {}),
  }
}

function decodeAuth(auth: string): AuthConfig {
  const login = /^[A-Za-z\d+/]*={0,2}$/.test(auth.replace(/\s/g, '')) ? Buffer.from(auth, 'base64').toString() : ''
  const colon = login.indexOf(':')
  if (colon < 0) throw new Error('an "auth" value is not USERNAME:PASSWORD in base64')
  return { username: login.slice(0, colon), password: login.slice(colon + 1) }
}

/** Returns a field as Go's JSON decoder finds it: in any letter case, and the last one wins. */
function fieldOf(object: Record<string, unknown>, name: string): unknown {
  return Object.entries(object).findLast(([key, value]) => key.toLowerCase() === name && value !== null)?.[1]
}

/** Returns the credentials of an image pull Secret, or none if it is malformed. `read` returns the decoded value of a key. */
export function credentialsInSecret(read: (key: string) => Uint8Array | undefined): Credential[] {
  const bytes = read('.dockerconfigjson') ?? read('.dockercfg')
  try {
    const document: unknown = bytes ? JSON.parse(decodeText(bytes, 'the Secret')) : {}
    // The legacy format has the registries at its top level.
    return credentialsOf(isRecord(document) && fieldOf(document, 'auths') ? document : { auths: document })
  } catch {
    // The error would quote the contents of the Secret.
    return []
  }
}

/** Removes the scheme, and the registry API version that `docker login` puts before the path. */
function patternOf(server: string): string {
  return server
    .replace(/^https?:\/\//, '')
    .replace(/^([^/]*)\/v[12](?=\/|$)/, '$1')
    .replace(/^([^/]*)\/$/, '$1')
}

/** Returns the matching credentials in reverse order of their patterns, as in Kubernetes: longer paths first, and wildcards last. */
export function credentialsFor(name: ImageName, credentials: readonly Credential[]): Credential[] {
  return credentials
    .filter(({ pattern }) => matches(pattern, name))
    .sort((a, b) => Number(a.pattern < b.pattern) - Number(a.pattern > b.pattern))
}

function matches(pattern: string, { repository }: ImageName): boolean {
  const slash = pattern.indexOf('/')
  const [host, path] = slash < 0 ? [pattern, ''] : [pattern.slice(0, slash), pattern.slice(slash + 1)]
  const target = repository.slice(0, repository.indexOf('/'))
  const known = host === 'index.docker.io' ? 'docker.io' : host
  // A wildcard in the host name must not match a port: another port can be another registry.
  if (known.split(':').length !== target.split(':').length) return false
  const wanted = known.split('.')
  const given = target.split('.')
  if (wanted.length !== given.length) return false
  if (!wanted.every((part, at) => globMatches(part, given[at] as string))) return false
  return `${repository.slice(target.length + 1)}/`.startsWith(path)
}

function globMatches(glob: string, text: string): boolean {
  if (!glob.includes('*')) return glob === text
  const parts = glob.split('*').map((part) => part.replace(/[.+?^${}()|[\]\\]/g, '\\$&'))
  return new RegExp(`^${parts.join('.*')}$`).test(text)
}
