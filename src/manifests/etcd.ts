/** Builds an etcd member's static pod and flags as kubeadm does. The flags depend on the installed version, which must be 3.4 or later. */
import { QuorateError } from '../base/errors.js'
import { delayScale } from '../base/timeout-scale.js'
import { type ComponentExtras, probes, type StaticPod, staticPod } from './static-pod.js'

export interface EtcdMemberOptions {
  readonly name: string
  readonly clientUrl: string
  readonly peerUrl: string
  /** Additional URLs for clients on the same host. */
  readonly localClientUrls?: readonly string[]
  readonly metricsPort: number
  readonly startTimeoutMs?: number | undefined
  /** Every member with its peer URL, this one among them. */
  readonly initialCluster: readonly { readonly name: string; readonly peerUrl: string }[]
  /** `existing` joins a running cluster. If unset, the flag is omitted and etcd starts a new cluster. */
  readonly initialClusterState?: 'new' | 'existing'
  /** etcd derives the IDs of a new cluster and its members from this and their peer URLs. It has no effect on existing data. */
  readonly initialClusterToken?: string
  /** The certificate directory, as the member sees it. The same applies to `dataDir`. */
  readonly pki: string
  readonly dataDir: string
  readonly version: EtcdVersion
  /** Whether Quorate's API servers are the clients. They store JSON, and enforce the size limit of Kubernetes themselves. */
  readonly storesJson?: boolean
  readonly extra?: ComponentExtras
}

export interface EtcdVersion {
  readonly text: string
  readonly major: number
  readonly minor: number
  readonly patch: number
}

export const oldestEtcd = '3.4'

/** Returns whether a version such as "3.5.16" is supported. */
export function isUsableEtcd(version: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number)
  return major === 3 && minor >= 4
}

/** Parses the output of `etcd --version`. Throws QuorateError EtcdUnusable with `advice` if the version is not supported. */
export function etcdVersionOf(output: string, program: string, advice: string): EtcdVersion {
  const match = /etcd Version: (\d+)\.(\d+)\.(\d+)/.exec(output)
  const [major = 0, minor = 0, patch = 0] = match?.slice(1).map(Number) ?? []
  const text = `${major}.${minor}.${patch}`
  if (isUsableEtcd(text)) return { text, major, minor, patch }
  const found = match ? `version ${text}` : 'an unknown version'
  throw new QuorateError('EtcdUnusable', `${program} reports ${found}, but version ${oldestEtcd} or later is required`, { remedy: advice })
}

/**
 * The token of clusters on hosts. With etcd's default, `etcdctl snapshot restore` gives the first member the IDs that it had before. No
 * fence can then tell the restored data from the old cluster, whose leader takes it for its own member.
 */
export const hostClusterToken = 'quorate'

/** The --max-request-bytes that admits the largest JSON of an object, 8 MiB, with its key and encryption. */
export const jsonRequestBytes = 8_400_000

export function etcdFlags(options: EtcdMemberOptions): Record<string, string> {
  const { name, clientUrl, peerUrl, localClientUrls = [], initialCluster, pki, dataDir, version, initialClusterState } = options
  return {
    'advertise-client-urls': clientUrl,
    'cert-file': `${pki}/server.crt`,
    'client-cert-auth': 'true',
    'data-dir': dataDir,
    // etcd also derives its request timeout from this one, which defaults to 1000 ms.
    ...(delayScale() > 1 ? { 'election-timeout': String(1_000 * delayScale()) } : {}),
    ...(version.minor >= 6 ? { 'feature-gates': 'InitialCorruptCheck=true' } : { 'experimental-initial-corrupt-check': 'true' }),
    'initial-advertise-peer-urls': peerUrl,
    'initial-cluster': initialCluster.map((member) => `${member.name}=${member.peerUrl}`).join(','),
    ...(initialClusterState ? { 'initial-cluster-state': initialClusterState } : {}),
    ...(options.initialClusterToken ? { 'initial-cluster-token': options.initialClusterToken } : {}),
    'key-file': `${pki}/server.key`,
    'listen-client-urls': [...localClientUrls, clientUrl].join(','),
    'listen-metrics-urls': `http://127.0.0.1:${options.metricsPort}`,
    'listen-peer-urls': peerUrl,
    ...(version.minor === 4 ? { logger: 'zap' } : {}),
    ...(options.storesJson ? { 'max-request-bytes': String(jsonRequestBytes) } : {}),
    name,
    'peer-cert-file': `${pki}/peer.crt`,
    'peer-client-cert-auth': 'true',
    'peer-key-file': `${pki}/peer.key`,
    'peer-trusted-ca-file': `${pki}/ca.crt`,
    // Pre-vote stops a member from deposing the leader after a partition. It is the default from 3.5.
    ...(version.minor === 4 ? { 'pre-vote': 'true' } : {}),
    'snapshot-count': '10000',
    'trusted-ca-file': `${pki}/ca.crt`,
    ...(version.minor >= 6 ? { 'watch-progress-notify-interval': '5s' } : {}),
  }
}

export function etcdPod(options: EtcdMemberOptions): StaticPod {
  const { version, metricsPort, pki, dataDir, clientUrl, extra = {} } = options
  const probe = (path: string) => ({ host: '127.0.0.1', path, port: 'probe-port', scheme: 'HTTP' })
  // The endpoints that kubeadm probes came with 3.4.29 and 3.5.11.
  const endpoints = version.minor > 5 || (version.minor === 5 && version.patch >= 11) || (version.minor === 4 && version.patch >= 29)
  const ready = probe(endpoints ? '/readyz' : '/health')
  // A restart fixes neither a lost quorum nor an alarm, and a member that restarts without quorum serves no client. /readyz and /health
  // depend on both, and old versions ignore /health?serializable=true. So only the readiness probe uses them, unlike in kubeadm's pod.
  const live = probe(endpoints ? '/livez' : '/metrics')
  return staticPod({
    name: 'etcd',
    image: `quorate/etcd-host:${version.text}`,
    annotations: { 'kubeadm.kubernetes.io/etcd.advertise-client-urls': clientUrl },
    flags: etcdFlags(options),
    extra,
    probes: probes({ live, ready, startup: live, startTimeoutMs: options.startTimeoutMs }),
    port: metricsPort,
    requests: { cpu: '100m', memory: '100Mi' },
    volumes: [
      ['etcd-certs', pki, 'DirectoryOrCreate'],
      ['etcd-data', dataDir, 'DirectoryOrCreate'],
    ],
  })
}

/** Replaces the probe paths that Quorate 0.4.0 and earlier wrote. It edits the text, so that a user's changes and comments stay. */
export function withCurrentProbes(manifest: string): string {
  if (!manifest.includes('image: quorate/etcd-host:')) return manifest
  const pathIn = (probe: string, path: string): RegExp => new RegExp(`^(( +)${probe}:\\n(?:\\2 .*\\n)*?\\2 +path: )${path}$`, 'm')
  return manifest
    .replace(pathIn('livenessProbe', '/health\\?serializable=true'), '$1/metrics')
    .replace(pathIn('startupProbe', '/health'), '$1/metrics')
    .replace(pathIn('startupProbe', '/readyz'), '$1/livez')
}
