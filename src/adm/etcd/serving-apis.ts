/**
 * Finds the API servers that etcd still serves, which prove a quorum that this host cannot reach. It cannot see a server that rejects
 * anonymous requests unless this host has a valid certificate for it.
 */
import type { Clock } from '../../base/clock.js'
import { scaled } from '../../base/timeout-scale.js'
import { httpsTransport, type TlsOptions } from '../../client/https/transport.js'
import { type ClusterAccess, readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { uidOf } from '../../storage/etcd/fence/member-view.js'
import { kubeconfigPath, localUrl } from '../kubeconfigs/kubeconfigs.js'
import { installedEndpoint } from '../machine/installed.js'
import type { NodeFiles } from '../machine/node-files.js'
import type { StoredApis } from './stored-apis.js'
import type { ServingApi } from './survey.js'

export interface ApiSources {
  readonly files: NodeFiles
  readonly stored: readonly StoredApis[]
  /** The client URLs of etcd's members. With stacked etcd, an API server runs on each of their hosts. */
  readonly memberUrls: readonly string[]
}

/** An API server gives its own check of etcd this long. Every recovery can wait that long for the servers that hang. */
const timeoutMs = 2_000

/** Anyone may read this path by default, unlike /readyz/etcd. Its check of etcd is a linearizable read, and a fenced server omits it. */
export const readinessPath = '/readyz?verbose'

/** Returns whether the response to `readinessPath` shows a quorum. The other checks do not matter. */
export function showsQuorum(readiness: string): boolean {
  return /^\[\+\]etcd ok$/m.test(readiness)
}

/** Probes all servers concurrently. It never rejects. */
export async function findServingApis(sources: ApiSources, clock: Clock): Promise<ServingApi[]> {
  const kubeconfigs = kubeconfigsOf(sources.files)
  const logins = [...kubeconfigs.map(({ ca, cert, key }) => ({ ca, cert, key })), anonymousLogin(kubeconfigs, sources)]
  const probeAll = async (url: string): Promise<ServingApi[]> => {
    const results = await Promise.all(logins.map((tls) => probe(url, tls, clock)))
    const best = results.find((result) => result?.kubernetesUid) ?? results.find(Boolean)
    return best ? [best] : []
  }
  return (await Promise.all(apiUrls(kubeconfigs, sources).map(probeAll))).flat()
}

/** The kubelet renews its own certificate, so that one usually outlives the administrator's. */
function kubeconfigsOf(files: NodeFiles): ClusterAccess[] {
  return (['admin', 'kubelet'] as const).flatMap((name) => {
    try {
      const access = readKubeconfig(files.locate(kubeconfigPath(name)), (file) => file)
      // Credentials go only to a server that their own cluster's CA verifies.
      return access.ca === undefined ? [] : [access]
    } catch {
      return []
    }
  })
}

/** A server of another cluster must not stop a recovery. Without any CA, only the addresses identify the servers. */
function anonymousLogin(kubeconfigs: readonly ClusterAccess[], { files, stored }: ApiSources): TlsOptions {
  const known = [...kubeconfigs.map(({ ca }) => ca), ...stored.map(({ caPem }) => caPem), files.read('/etc/kubernetes/pki/ca.crt')]
  const cas = new Set(known.filter(Boolean))
  return cas.size > 0 ? { ca: [...cas].join('\n') } : { insecureSkipVerify: true }
}

function apiUrls(kubeconfigs: readonly ClusterAccess[], { files, stored, memberUrls }: ApiSources): string[] {
  const own = installedEndpoint(files)
  const servers = [...(own ? [localUrl(own)] : []), ...stored.flatMap((each) => each.servers)].filter(isHttpsUrl)
  const endpoints = [...kubeconfigs.map(({ server }) => server), ...stored.flatMap(({ endpoint }) => endpoint ?? [])].filter(isHttpsUrl)
  // A node that joined after this host was cut off is missing from the leases.
  const ports = new Set(servers.map((url) => new URL(url).port))
  const hosts = memberUrls.filter((url) => URL.canParse(url)).map((url) => new URL(url).hostname)
  const onMemberHosts = hosts.flatMap((host) => [...ports].map((port) => new URL(`https://${host}:${port}`).origin))
  return [...new Set([...endpoints, ...servers, ...onMemberHosts])]
}

function isHttpsUrl(url: string): boolean {
  return url.startsWith('https://') && URL.canParse(url)
}

async function probe(url: string, tls: TlsOptions, clock: Clock): Promise<ServingApi | undefined> {
  const transport = httpsTransport({ url, tls, clock })
  const signal = AbortSignal.timeout(scaled(timeoutMs))
  const get = (path: string) => transport.request({ method: 'GET', path, signal }).catch(() => undefined)
  try {
    // Without a resourceVersion, an API server does not read the namespace from its cache.
    const [readiness, namespace] = await Promise.all([get(readinessPath), tls.cert ? get('/api/v1/namespaces/kube-system') : undefined])
    if (namespace?.status === 200) return { url, kubernetesUid: uidOf(namespace.body) }
    return showsQuorum(new TextDecoder().decode(readiness?.body)) ? { url } : undefined
  } finally {
    await transport.close()
  }
}
