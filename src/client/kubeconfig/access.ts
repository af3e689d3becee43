/** Turns a context of a kubeconfig into the values that a connection needs, by kubectl's rules. */
import { basicAuthorization, loginOf } from '../https/address.js'
import { parseProxyUrl } from '../https/proxy-settings.js'
import { badKubeconfig, type Cluster, type Config, type Entry, entryNamed, type User } from './config.js'
import type { CredentialSource } from './credentials.js'
import { execCredentials } from './exec-plugin.js'
import { EntryReader, type ResolvePath } from './files.js'
import { oidcCredentials } from './oidc.js'

export interface ClusterAccess {
  /** An https or http URL without credentials, perhaps with a path in front of the API's. */
  readonly server: string
  readonly proxy?: URL
  readonly disableCompression?: boolean
  readonly namespace?: string
  readonly ca?: string
  readonly cert?: string
  readonly key?: string
  /** The files of the certificate and key, unless they are inline. They may be renewed there. */
  readonly pairFiles?: { readonly cert: string; readonly key: string }
  readonly serverName?: string
  readonly insecureSkipVerify: boolean
  /** With `tokenFile`, it is used only until the file can be read. */
  readonly token?: string
  /** Read again from time to time, because tokens in files are rotated. */
  readonly tokenFile?: string
  /** An exec plugin or the oidc auth provider. */
  readonly credentials?: CredentialSource
  /** Impersonation and basic authentication. */
  readonly headers: Readonly<Record<string, string | readonly string[]>>
}

export interface ContextAccess extends ClusterAccess {
  /** The name of the context. */
  readonly name: string
}

export interface AccessOptions {
  /** Defaults to the current context. */
  readonly context?: string
  readonly resolvePath?: ResolvePath
}

/** Throws QuorateError BadKubeconfig or FileUnreadable. Runs no plugin: that happens on the first request. */
export function accessOf(config: Config, { context: chosen, resolvePath }: AccessOptions = {}): ContextAccess {
  const files = config.sources.join(', ')
  const name = chosen || config.currentContext
  const choose = 'List the contexts with "kubectl config get-contexts", and choose one with "kubectl config use-context".'
  if (!name) throw badKubeconfig(files, 'current-context is not set', choose)
  const context = entryNamed(config.contexts, name)
  if (!context) throw badKubeconfig(files, `context ${JSON.stringify(name)} does not exist`, choose)
  const required = <T>(list: string, entries: readonly Entry<T>[], wanted = ''): Entry<T> => {
    const entry = entryNamed(entries, wanted)
    if (entry) return entry
    const remedy = 'Add the entry, or add the file that defines it to KUBECONFIG.'
    throw badKubeconfig(
      `${files}: context ${JSON.stringify(name)}`,
      `the ${list} list has no entry named ${JSON.stringify(wanted)}`,
      remedy,
    )
  }
  const within = (kind: string, entry: Entry<unknown>) => new EntryReader(`context ${JSON.stringify(name)}: ${kind}`, entry, resolvePath)

  const cluster = required('clusters', config.clusters, context.value.cluster)
  const clusterReader = within('cluster', cluster)
  const url = serverUrl(cluster.value, clusterReader)
  const isSecure = url.protocol === 'https:'
  const user =
    isSecure && context.value.user
      ? required('users', config.users, context.value.user)
      : (entryNamed(config.users, context.value.user) ?? { ...context, value: {} })
  const userReader = within('user', user)
  const tls = isSecure ? serverTrust(cluster.value, clusterReader) : { insecureSkipVerify: false }
  // Like kubectl, this never sends a user's credentials over plain HTTP.
  const identity = isSecure ? identityOf(user, userReader, { ...cluster.value, 'certificate-authority-data': tls.ca }) : {}
  const { username = '', password = '' } = isSecure ? user.value : {}
  const login = username || password ? { username, password } : loginOf(url)
  return {
    name,
    server: serverText(url),
    proxy: proxyOf(cluster.value, clusterReader),
    disableCompression: cluster.value['disable-compression'],
    namespace: context.value.namespace,
    ...tls,
    ...identity,
    headers: { ...impersonation(user.value, userReader), ...(login && { authorization: basicAuthorization(login) }) },
  }
}

/** kubectl reads HOST:PORT without a scheme as plain HTTP. */
function serverUrl({ server }: Cluster, reader: EntryReader): URL {
  if (!server) throw reader.invalid('server is not set')
  const text = server.includes('://') ? server : `http://${server}`
  if (/^https?:\/\//i.test(text) && URL.canParse(text)) return new URL(text)
  throw reader.invalid('server must be an https:// or http:// URL')
}

/** The query stays, because the URL of a webhook may have one. */
function serverText({ origin, pathname, search }: URL): string {
  return origin + (search ? pathname + search : pathname.replace(/\/$/, ''))
}

function proxyOf({ 'proxy-url': text }: Cluster, reader: EntryReader): URL | undefined {
  if (text === undefined) return undefined
  const proxy = parseProxyUrl(text)
  if (!proxy) throw reader.invalid('proxy-url must be an http://, https:// or socks5:// URL')
  return proxy
}

function serverTrust(cluster: Cluster, reader: EntryReader): Pick<ClusterAccess, 'ca' | 'serverName' | 'insecureSkipVerify'> {
  return {
    ca: reader.pem('certificate-authority', cluster['certificate-authority-data'], cluster['certificate-authority']),
    serverName: cluster['tls-server-name'],
    insecureSkipVerify: cluster['insecure-skip-tls-verify'] ?? false,
  }
}

type Identity = Pick<ClusterAccess, 'cert' | 'key' | 'pairFiles' | 'token' | 'tokenFile' | 'credentials'>

function identityOf(entry: Entry<User>, reader: EntryReader, cluster: Cluster): Identity {
  const user = entry.value
  const { token, tokenFile, exec, 'auth-provider': provider } = user
  const hasToken = Boolean(token || tokenFile)
  const hasLogin = Boolean(user.username || user.password)
  if (hasToken && hasLogin) throw reader.invalid('has both a token and a username or password', 'Remove one of them.')
  if (exec && provider) throw reader.invalid('has both exec and auth-provider', 'Remove one of them.')
  // Without this read, a wrong path would silently make every request anonymous.
  if (tokenFile && !token) reader.read('tokenFile', tokenFile)
  const pair = clientPair(user, reader)
  const identity = { ...pair, token: token?.trim(), tokenFile: tokenFile && reader.locate(tokenFile) }
  // As in kubectl, credentials in the file take precedence over a plugin.
  if (hasToken || hasLogin) return identity
  if (provider) return { ...identity, credentials: oidcCredentials(entry, reader) }
  return exec && !pair.cert ? { credentials: execCredentials(exec, reader, cluster) } : identity
}

function clientPair(user: User, reader: EntryReader): Pick<ClusterAccess, 'cert' | 'key' | 'pairFiles'> {
  const { 'client-certificate': certFile, 'client-certificate-data': certData, 'client-key': keyFile, 'client-key-data': keyData } = user
  const cert = reader.pem('client-certificate', certData, certFile)
  if (cert === undefined) return {}
  const key = reader.pem('client-key', keyData, keyFile)
  if (key === undefined) throw reader.invalid('has a client certificate without a key', 'Set client-key or client-key-data.')
  const isInFiles = certFile && keyFile && !certData && !keyData
  return { cert, key, pairFiles: isInFiles ? { cert: reader.locate(certFile), key: reader.locate(keyFile) } : undefined }
}

function impersonation(user: User, reader: EntryReader): ClusterAccess['headers'] {
  const { as: name, 'as-uid': uid, 'as-groups': groups = [], 'as-user-extra': extra = {} } = user
  const headers = {
    ...(uid && { 'impersonate-uid': utf8(uid) }),
    ...(groups.length > 0 && { 'impersonate-group': groups.map(utf8) }),
    ...Object.fromEntries(
      Object.entries(extra).map(([key, values]) => [`impersonate-extra-${encodeURIComponent(key).toLowerCase()}`, values.map(utf8)]),
    ),
  }
  if (name) return { 'impersonate-user': utf8(name), ...headers }
  if (Object.keys(headers).length > 0)
    throw reader.invalid('as-uid, as-groups and as-user-extra require the "as" field', 'Set "as" to the name of the user to impersonate.')
  return {}
}

/** Node writes one byte for each character of a header, and API servers read those bytes as UTF-8. */
const utf8 = (text: string): string => Buffer.from(text).toString('latin1')
