/**
 * `quorate etcd`: the embedded store as a process of its own, with etcd's own flag names. http(s):// URLs serve the etcd v3 gRPC API;
 * unix:///path and quorate+https://host:port the leaner transport between Quorate's own processes.
 */
import { QuorateError } from '../../base/errors.js'
import { socketPath } from '../../base/local-socket.js'
import { isLogLevel, type LogLevel, logLevels, loggerFrom } from '../../base/logger.js'
import { readTextFile } from '../../base/node/text-file.js'
import { openEmbeddedStore } from '../../storage/embedded/embedded.js'
import type { Engine } from '../../storage/engine/engine.js'
import { apiVersion } from '../../storage/etcd-server/member.js'
import { serveMetrics } from '../../storage/etcd-server/metrics-server.js'
import { serveEtcd } from '../../storage/etcd-server/server.js'
import { serveFramed } from '../../storage/framed/server.js'
import { durationMs, FlagError, type FlagDefinition, type Flags, type FlagTable, parseFlags, usage } from '../../node/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../node/components/component.js'

const quotaVariable = 'ETCD_QUOTA_BACKEND_BYTES'
/** The same as etcd's. */
const defaultQuotaBytes = 2 * 2 ** 30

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

const table: FlagTable = {
  component: 'etcd',
  definitions,
  implemented: new Set(definitions.map(({ name }) => name).filter((name) => !notImplemented.has(name))),
}

const framedScheme = 'quorate+https:'

interface Closable {
  close(): Promise<void>
}

export const etcd: ComponentMain = {
  name: 'etcd',
  version: `etcd Version: ${apiVersion}`,
  help: () =>
    usage(table, "Quorate's embedded store as a process of its own: one member of the etcd v3 API, shared by several API servers."),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    const urls = flags.list('listen-client-urls')
    if (urls.length === 0) throw new FlagError('--listen-client-urls must be specified', 'For example unix:///run/quorate/store.sock.')
    for (const url of urls) checkUrl('listen-client-urls', url, /^(unix:\/\/\/|pipe:.|https?:|quorate\+https:)/)
    for (const url of flags.list('listen-metrics-urls')) checkUrl('listen-metrics-urls', url, /^https?:/)
    const compactionIntervalMs = retentionMs(flags.string('auto-compaction-retention'))
    const maintenanceUrl = flags.string('listen-maintenance-url')
    const maintenancePath = socketPath(maintenanceUrl)
    if (maintenanceUrl !== '' && !maintenancePath)
      throw new FlagError(`--listen-maintenance-url=${maintenanceUrl}: not a socket`, 'Specify unix:///path, or pipe:NAME on Windows.')
    const clusterState = flags.string('initial-cluster-state')
    if (clusterState !== 'new' && clusterState !== 'existing')
      throw new FlagError(`--initial-cluster-state=${clusterState}: unknown state`, 'Specify "new" or "existing".')
    const quotaBytes = quotaOf(flags, deps)
    const tls = tlsOf(flags, urls, deps)
    const logger = loggerFrom(logLevel(flags), deps.logger)
    return running(async (fail) => {
      const engine = await openEmbeddedStore({
        dir: deps.resolvePath(flags.string('data-dir')),
        clock: deps.clock,
        compactionIntervalMs,
        syncs: !flags.bool('unsafe-no-fsync'),
        quotaBytes,
        mustExist: clusterState === 'existing',
        logger,
        onDamage: fail,
      })
      const servers: Closable[] = []
      const close = async () => {
        await Promise.all(servers.map((server) => server.close()))
        await engine.close()
      }
      try {
        for (const url of urls) servers.push(await serve(url, { engine, flags, tls, deps }))
        for (const url of flags.list('listen-metrics-urls'))
          servers.push(await serveMetrics({ engine, ...hostPort(url), ...(url.startsWith('https:') && tls ? { tls } : {}) }))
        if (maintenancePath) {
          const address = { path: deps.resolvePath(maintenancePath) }
          servers.push(await serveEtcd({ engine, clock: deps.clock, name: flags.string('name'), advertiseUrls: [maintenanceUrl], address }))
        }
      } catch (error) {
        await close()
        throw new QuorateError('ListenFailed', `the store cannot listen: ${(error as Error).message}`, { cause: error })
      }
      logger.info('Serving the embedded store', { urls: urls.join(','), revision: engine.durableRevision })
      return { stop: close }
    })
  },
}

interface Serving {
  readonly engine: Engine
  readonly flags: Flags
  readonly tls: Tls | undefined
  readonly deps: HostedDeps
}

function serve(url: string, { engine, flags, tls, deps }: Serving): Promise<Closable> {
  const socket = socketPath(url)
  if (socket) return serveFramed(engine, { path: deps.resolvePath(socket) })
  if (url.startsWith(framedScheme))
    return serveFramed(engine, { ...hostPort(url.replace(framedScheme, 'https:')), tls: tls as Required<Tls> })
  const advertised = flags.list('advertise-client-urls')
  return serveEtcd({
    engine,
    clock: deps.clock,
    name: flags.string('name'),
    advertiseUrls: advertised.length > 0 ? advertised : [url],
    address: { ...hostPort(url), ...(url.startsWith('https:') && tls ? { tls } : {}) },
  })
}

interface Tls {
  readonly cert: string
  readonly key: string
  /** Set when clients must show a certificate. */
  readonly ca?: string
}

function tlsOf(flags: Flags, urls: readonly string[], { resolvePath }: HostedDeps): Tls | undefined {
  const secure = [...urls, ...flags.list('listen-metrics-urls')].find((url) => /^(quorate\+)?https:/.test(url))
  const [cert, key, ca] = ['cert-file', 'key-file', 'trusted-ca-file'].map((name) => readFlagFile(flags, name, resolvePath))
  if (!secure) return undefined
  if (!cert || !key) throw new FlagError(`${secure} needs --cert-file and --key-file`)
  const framed = urls.some((url) => url.startsWith(framedScheme))
  if (flags.bool('client-cert-auth') || framed) {
    if (!ca) throw new FlagError(`--trusted-ca-file must be specified with ${framed ? framedScheme : '--client-cert-auth'}`)
    return { cert, key, ca }
  }
  return { cert, key }
}

function readFlagFile(flags: Flags, name: string, resolvePath: (path: string) => string): string | undefined {
  const file = flags.string(name)
  if (file === '') return undefined
  try {
    return readTextFile(resolvePath(file))
  } catch (error) {
    throw new QuorateError('FileUnreadable', `--${name}: ${(error as Error).message}`, { cause: error })
  }
}

/** Returns 0 for no quota. */
function quotaOf(flags: Flags, { env = process.env }: HostedDeps): number {
  const variable = env[quotaVariable] || '0'
  if (!/^-?\d+$/.test(variable)) throw new FlagError(`${quotaVariable}=${variable}: not an integer`, 'Specify a number of bytes.')
  return Math.max(0, flags.int('quota-backend-bytes') || Number(variable) || defaultQuotaBytes)
}

function logLevel(flags: Flags): LogLevel {
  const level = flags.string('log-level')
  if (!isLogLevel(level)) throw new FlagError(`--log-level=${level}: unrecognized level`, `Known are: ${logLevels.join(', ')}.`)
  return level
}

function checkUrl(flag: string, url: string, scheme: RegExp): void {
  const usable = scheme.test(url) && (socketPath(url) !== undefined || (URL.canParse(url) && /:\d+\/?$/.test(url)))
  if (!usable)
    throw new FlagError(
      `--${flag}=${url}: not an address that can be served`,
      'Give http://127.0.0.1:2379, https:// with certificates, or unix:///path.',
    )
}

function hostPort(url: string): { host: string; port: number } {
  const [, host = '', port = ''] = /^\w+:\/\/(.*):(\d+)\/?$/.exec(url) ?? []
  return { host: host.replace(/^\[|\]$/g, ''), port: Number(port) }
}

/** etcd reads a bare number as hours. */
function retentionMs(text: string): number {
  return /^\d+$/.test(text) ? Number(text) * 3_600_000 : durationMs(text)
}
