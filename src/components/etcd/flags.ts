/** The flags of `quorate etcd`, which have the same names as etcd's. */
import type { FlagDefinition, FlagTable } from '../../node/flags/flags.js'

export const quotaVariable = 'ETCD_QUOTA_BACKEND_BYTES'
/** The same as etcd's. */
export const defaultQuotaBytes = 2 * 2 ** 30

const definitions: readonly FlagDefinition[] = [
  { name: 'name', type: 'string', default: 'default', section: 'member' },
  {
    name: 'data-dir',
    type: 'string',
    default: 'default.etcd',
    section: 'member',
    help: 'Directory of the store. Open in one process at a time.',
  },
  {
    name: 'listen-client-urls',
    type: 'strings',
    default: '',
    section: 'member',
    help: 'unix:///path (pipe:NAME on Windows): a socket that only this user may open. http(s)://ip:port: the etcd v3 API. quorate+https://ip:port: as unix.',
  },
  {
    name: 'listen-peer-urls',
    type: 'strings',
    default: '',
    section: 'member',
    help: 'Nobody is listened for: this member is always the only one.',
  },
  { name: 'listen-metrics-urls', type: 'strings', default: '', section: 'member', help: 'Where /health and /metrics are served.' },
  {
    name: 'listen-maintenance-url',
    type: 'string',
    section: 'member',
    help: 'Socket (unix:///path, or pipe:NAME on Windows) on which to serve the etcd v3 API, for snapshots and defragmentation.',
  },
  {
    name: 'quota-backend-bytes',
    type: 'int',
    default: '0',
    section: 'member',
    help: `Size of the stored data above which puts are rejected. 0 means $${quotaVariable}, or 2 GiB. A negative value disables the quota.`,
  },
  {
    name: 'unsafe-no-fsync',
    type: 'bool',
    default: 'false',
    section: 'unsafe feature',
    help: 'Do not wait for the disk: a power cut loses the last writes. For tests.',
  },
  { name: 'advertise-client-urls', type: 'strings', default: '', section: 'clustering', help: 'What the member list says.' },
  {
    name: 'initial-cluster-state',
    type: 'string',
    default: 'new',
    section: 'clustering',
    help: '"new" creates a store if the data directory has none. "existing" fails instead.',
  },
  { name: 'auto-compaction-mode', type: 'string', default: 'periodic', section: 'clustering' },
  {
    name: 'auto-compaction-retention',
    type: 'string',
    default: '5m',
    section: 'clustering',
    help: 'History is kept at least so long: a duration, or hours. 0: for ever.',
  },
  { name: 'cert-file', type: 'string', section: 'security' },
  { name: 'key-file', type: 'string', section: 'security' },
  { name: 'trusted-ca-file', type: 'string', section: 'security', help: "The authority of clients' certificates." },
  { name: 'client-cert-auth', type: 'bool', default: 'false', section: 'security', help: 'Refuse clients without a certificate.' },
  { name: 'log-level', type: 'string', default: 'info', section: 'logging', help: 'The least grave lines: debug, info, warn, error.' },
  { name: 'v', type: 'int', default: '0', section: 'logging' },
]
const notImplemented = new Set(['auto-compaction-mode'])

export const table: FlagTable = {
  component: 'etcd',
  definitions,
  implemented: new Set(definitions.map(({ name }) => name).filter((name) => !notImplemented.has(name))),
}
