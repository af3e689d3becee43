import { decodeText } from '../../../base/decode-text.js'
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

interface DockerEntry {
  readonly username?: string
  readonly password?: string
  readonly auth?: string
  readonly identitytoken?: string
  readonly registrytoken?: string
}

/** Parses the data of a kubernetes.io/dockerconfigjson or kubernetes.io/dockercfg Secret. */
export function credentialsOf(document: unknown): Credential[] {
  const auths = ((document as { auths?: unknown })?.auths ?? document) as Readonly<Record<string, DockerEntry>>
  return Object.entries(auths ?? {}).flatMap(([server, entry]) => {
    if (typeof entry !== 'object' || entry === null) return []
    const [username = '', ...rest] = entry.auth ? atob(entry.auth).split(':') : []
    return [
      {
        pattern: patternOf(server),
        auth: {
          username: entry.username ?? username,
          password: entry.password ?? rest.join(':'),
          ...(entry.identitytoken ? { identityToken: entry.identitytoken } : {}),
          ...(entry.registrytoken ? { registryToken: entry.registrytoken } : {}),
        },
      },
    ]
  })
}

/** Returns the credentials of an image pull Secret, or none if it is malformed. `read` returns the decoded value of a key. */
export function credentialsInSecret(read: (key: string) => Uint8Array | undefined): Credential[] {
  const bytes = read('.dockerconfigjson') ?? read('.dockercfg')
  try {
    return bytes ? credentialsOf(JSON.parse(decodeText(bytes, 'the Secret'))) : []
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
