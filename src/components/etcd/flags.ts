/** The flags of `quorate etcd`, which have the same names as etcd's. */
import { type FlagDefinition, verbosityFlag } from '../../component-base/flags/flags.js'
import type { DocumentedFlags } from '../../component-base/flags/usage.js'

export const quotaVariable = 'ETCD_QUOTA_BACKEND_BYTES'
/** The same as etcd's. */
export const defaultQuotaBytes = 2 * 2 ** 30

const definitions: readonly FlagDefinition[] = [
  { name: 'name', type: 'string', default: 'default', section: 'member', help: 'Name of this member in the member list.' },
  {
    name: 'data-dir',
    type: 'string',
    default: 'default.etcd',
    section: 'member',
    help: 'Directory that holds the data. Only one process can use it at a time.',
  },
  {
    name: 'wal-dir',
    type: 'string',
    section: 'member',
    help: 'Accepted for compatibility with etcd and ignored, because the store keeps its write-ahead log in --data-dir.',
  },
  {
    name: 'listen-client-urls',
    type: 'strings',
    default: '',
    section: 'member',
    help: "URLs to serve clients on. Required. http://IP:PORT and https://IP:PORT serve the etcd v3 API. unix:///PATH (pipe:NAME on Windows) and quorate+https://IP:PORT serve only Quorate's API servers, over a faster protocol. Only the current user can open the socket.",
  },
  {
    name: 'listen-peer-urls',
    type: 'strings',
    default: '',
    section: 'member',
    help: 'Accepted for compatibility with etcd and ignored, because the store has no peers.',
  },
  {
    name: 'listen-metrics-urls',
    type: 'strings',
    default: '',
    section: 'member',
    help: 'http:// or https:// URLs to serve /health and /metrics on.',
  },
  {
    name: 'listen-maintenance-url',
    type: 'string',
    section: 'member',
    help: 'Socket (unix:///PATH, or pipe:NAME on Windows) to serve the etcd v3 API on, for snapshots and defragmentation.',
  },
  {
    name: 'quota-backend-bytes',
    type: 'int',
    default: '0',
    section: 'member',
    help: `Size of the stored data, in bytes, above which puts are rejected. 0 means the value of ${quotaVariable}, or 2 GiB if that is not set. A negative value disables the quota.`,
  },
  {
    name: 'unsafe-no-fsync',
    type: 'bool',
    default: 'false',
    section: 'unsafe feature',
    help: 'Do not sync writes to disk. A power failure loses the latest writes, so use this only in tests.',
  },
  {
    name: 'advertise-client-urls',
    type: 'strings',
    default: '',
    section: 'clustering',
    help: 'Client URLs to report in the member list. Defaults to the URL that the client connected to.',
  },
  {
    name: 'initial-advertise-peer-urls',
    type: 'strings',
    section: 'clustering',
    help: 'Accepted for compatibility with etcd and ignored, because the store has no peers.',
  },
  {
    name: 'initial-cluster',
    type: 'strings',
    section: 'clustering',
    help: 'Members of the cluster, as NAME=URL. The store is not replicated, so only one name is allowed.',
  },
  {
    name: 'initial-cluster-token',
    type: 'string',
    section: 'clustering',
    help: 'Accepted for compatibility with etcd and ignored, because the store has no peers.',
  },
  {
    name: 'initial-cluster-state',
    type: 'string',
    default: 'new',
    section: 'clustering',
    help: 'Action if the data directory holds no store: "new" creates one, and "existing" fails.',
  },
  { name: 'auto-compaction-mode', type: 'string', default: 'periodic', section: 'clustering' },
  {
    name: 'auto-compaction-retention',
    type: 'string',
    default: '5m',
    section: 'clustering',
    help: 'Minimum time to keep old revisions, as a duration or a number of hours. 0 disables compaction. Only periodic compaction is supported.',
  },
  {
    name: 'cert-file',
    type: 'string',
    section: 'security',
    help: 'Path to the PEM serving certificate. Required for https:// and quorate+https:// URLs.',
  },
  { name: 'key-file', type: 'string', section: 'security', help: 'Path to the private key for --cert-file.' },
  {
    name: 'trusted-ca-file',
    type: 'string',
    section: 'security',
    help: 'Path to the CA certificate that verifies client certificates. Required with --client-cert-auth and for quorate+https:// URLs.',
  },
  {
    name: 'client-cert-auth',
    type: 'bool',
    default: 'false',
    section: 'security',
    help: 'Reject TLS clients that have no valid client certificate.',
  },
  {
    name: 'log-level',
    type: 'string',
    default: 'info',
    section: 'logging',
    help: 'Lowest severity to log: debug, info, warn or error. Debug messages also need --v=4.',
  },
  verbosityFlag,
]
const notImplemented = new Set(['auto-compaction-mode'])

export const table: DocumentedFlags = {
  component: 'etcd',
  description:
    "Serve Quorate's embedded store over the etcd v3 API. Several API servers can share the store, but it has one member and is not replicated.",
  example: '--data-dir=/var/lib/quorate-store --listen-client-urls=http://127.0.0.1:2379',
  allowsSingleDash: true,
  definitions,
  implemented: new Set(definitions.map(({ name }) => name).filter((name) => !notImplemented.has(name))),
}
