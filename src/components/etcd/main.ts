/**
 * `quorate etcd` runs the embedded store as a separate process, with etcd's flag names. http:// and https:// URLs serve the etcd v3 gRPC
 * API. unix:// and quorate+https:// URLs serve the lighter framed protocol that Quorate's own processes use.
 */
import { QuorateError } from '../../base/errors.js'
import { type HostPort, splitHostPort } from '../../base/host-port.js'
import { socketPath } from '../../base/local-socket.js'
import { isLogLevel, type LogLevel, logLevels, loggerFrom } from '../../base/logger.js'
import { openEmbeddedStore } from '../../storage/embedded/embedded.js'
import type { Engine } from '../../storage/engine/engine.js'
import { apiVersion } from '../../storage/etcd-server/member.js'
import { serveMetrics } from '../../storage/etcd-server/metrics-server.js'
import { serveEtcd } from '../../storage/etcd-server/server.js'
import { serveFramed } from '../../storage/framed/server.js'
import { durationMs, FlagError, type Flags, parseFlags } from '../../component-base/flags/flags.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../component-base/components/component.js'
import { defaultQuotaBytes, quotaVariable, table } from './flags.js'
import { readFlagFile } from '../../component-base/flags/flag-files.js'
import { usage } from '../../component-base/flags/usage.js'

const framedScheme = 'quorate+https:'

interface Closable {
  close(): Promise<void>
}

export const etcd: ComponentMain = {
  name: 'etcd',
  version: `etcd Version: ${apiVersion}`,
  flags: table,
  help: () => usage(table),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    const urls = flags.list('listen-client-urls')
    if (urls.length === 0)
      throw new FlagError('--listen-client-urls is required', 'Specify a URL, for example --listen-client-urls=http://127.0.0.1:2379.')
    for (const url of urls) checkUrl('listen-client-urls', url, /^(unix:\/\/\/|pipe:.|https?:|quorate\+https:)/)
    for (const url of flags.list('listen-metrics-urls')) checkUrl('listen-metrics-urls', url, /^https?:/)
    const compactionIntervalMs = retentionMs(flags.string('auto-compaction-retention'))
    const maintenanceUrl = flags.string('listen-maintenance-url')
    const maintenancePath = socketPath(maintenanceUrl)
    if (maintenanceUrl !== '' && !maintenancePath)
      throw new FlagError(
        `--listen-maintenance-url=${maintenanceUrl}: invalid socket address`,
        'Specify unix:///path, or pipe:NAME on Windows.',
      )
    const clusterState = flags.string('initial-cluster-state')
    if (clusterState !== 'new' && clusterState !== 'existing')
      throw new FlagError(`--initial-cluster-state=${clusterState}: unknown state`, 'Specify "new" or "existing".')
    checkSingleMember(flags)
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
        onFailure: fail,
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
        throw new QuorateError('ListenFailed', `the store cannot listen: ${(error as Error).message}`, {
          cause: error,
          remedy: 'Check the listen URLs, and that no other process is using them.',
        })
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
  /** Set if clients must present a certificate. */
  readonly ca?: string
}

function tlsOf(flags: Flags, urls: readonly string[], { resolvePath }: HostedDeps): Tls | undefined {
  const secure = [...urls, ...flags.list('listen-metrics-urls')].find((url) => /^(quorate\+)?https:/.test(url))
  const [cert, key, ca] = ['cert-file', 'key-file', 'trusted-ca-file'].map((name) => readFlagFile(flags, name, resolvePath))
  if (!secure) return undefined
  if (!cert || !key) throw new FlagError(`--cert-file and --key-file are required to serve ${secure}`)
  const framed = urls.some((url) => url.startsWith(framedScheme))
  if (flags.bool('client-cert-auth') || framed) {
    if (!ca) throw new FlagError(`--trusted-ca-file is required with ${framed ? framedScheme : '--client-cert-auth'}`)
    return { cert, key, ca }
  }
  return { cert, key }
}

/** Several members would each keep their own data, while the user takes them for replicas. */
function checkSingleMember(flags: Flags): void {
  const names = new Set(flags.list('initial-cluster').map((member) => member.split('=')[0]))
  if (names.size > 1)
    throw new FlagError(
      `--initial-cluster lists ${names.size} members, but the embedded store is not replicated`,
      'List only this member, or install etcd for a cluster of several members.',
    )
}

/** Returns 0 for no quota. */
function quotaOf(flags: Flags, { env = process.env }: HostedDeps): number {
  const variable = env[quotaVariable] || '0'
  if (!/^-?\d+$/.test(variable)) throw new FlagError(`${quotaVariable}=${variable}: invalid integer`, 'Specify a number of bytes.')
  return Math.max(0, flags.int('quota-backend-bytes') || Number(variable) || defaultQuotaBytes)
}

function logLevel(flags: Flags): LogLevel {
  const level = flags.string('log-level')
  if (!isLogLevel(level)) throw new FlagError(`--log-level=${level}: unrecognized level`, `Specify one of: ${logLevels.join(', ')}.`)
  return level
}

function checkUrl(flag: string, url: string, scheme: RegExp): void {
  const usable = scheme.test(url) && (socketPath(url) !== undefined || (URL.canParse(url) && /:\d+\/?$/.test(url)))
  if (!usable)
    throw new FlagError(
      `--${flag}=${url}: invalid listen URL`,
      'Specify a URL with a port, such as http://127.0.0.1:2379. --listen-client-urls also accepts unix:///PATH.',
    )
}

function hostPort(url: string): HostPort {
  // Listening on NaN fails, whereas 0 would choose a random port.
  return splitHostPort(url.replace(/^\w+:(\/\/)?|\/$/g, '')) ?? { host: '', port: Number.NaN }
}

/** etcd reads a bare number as hours. */
function retentionMs(text: string): number {
  return /^\d+$/.test(text) ? Number(text) * 3_600_000 : durationMs(text)
}
