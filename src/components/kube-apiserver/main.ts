/** `quorate kube-apiserver`: upstream's flags around the API server. */
import { hostname, networkInterfaces } from 'node:os'
import { gunzipSync, gzipSync } from 'node:zlib'
import { QuorateError } from '../../base/errors.js'
import type { Metrics } from '../../base/metrics.js'
import { untilAborted } from '../../base/until-aborted.js'
import { ApiServer, type ApiServerOptions } from '../../apiserver/server.js'
import { type RemoteServerOptions, remoteServers } from '../../apiserver/aggregation/remote-server.js'
import { ClientCertificates } from '../../apiserver/http/certificate.js'
import { allowingOrigins } from '../../apiserver/http/cors.js'
import { listen } from '../../apiserver/http/listen.js'
import { type ShutDownOptions, shutDown } from '../../apiserver/lifecycle/shut-down.js'
import type { RequestHeaderOptions } from '../../apiserver/authn/request-header.js'
import { featuresOf } from '../../node/features/feature-gates.js'
import { FlagError, type FlagDefinition, type Flags, type FlagTable, parseFlags, usage } from '../../node/flags/flags.js'
import definitions from '../../node/flags/data/kube-apiserver.json' with { type: 'json' }
import { kubeletConnector, type KubeletConnectorOptions } from '../../apiserver/kubelet-connector/connector.js'
import { webhookCaller } from '../../apiserver/webhooks/webhook-caller.js'
import { platformName, versionLine } from '../../api/version.js'
import { admissionFlags, admissionOf, pluginGates } from './admission.js'
import { allowedOrigins, namedCertificates, servingFlags, tlsLimits } from './serving-options.js'
import { authenticationFlags, remoteAuthentication } from './authentication.js'
import { authorizationFlags, authorizationOf } from './authorization.js'
import { auditFlags, auditOptions } from './audit.js'
import { componentProbes } from './component-probes.js'
import { encryptionFlags, openEncryption } from './encryption.js'
import { readFile, readFlagFile } from '../../node/flags/flag-files.js'
import { reportedVersion } from './reported-version.js'
import { runtimeConfig } from './runtime-config.js'
import type { HostedApiServer, HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../node/components/component.js'
import { componentMetrics } from '../serving/metrics.js'
import { ownCertificate } from '../serving/own-certificate.js'
import { openStore, type StoreAddress } from './store-address.js'

const table: FlagTable = {
  component: 'kube-apiserver',
  definitions: definitions as readonly FlagDefinition[],
  implemented: new Set([
    'advertise-address',
    'bind-address',
    'secure-port',
    'tls-cert-file',
    'tls-private-key-file',
    'cert-dir',
    'client-ca-file',
    'http2-max-streams-per-connection',
    'etcd-servers',
    'etcd-cafile',
    'etcd-certfile',
    'etcd-keyfile',
    'etcd-prefix',
    'etcd-compaction-interval',
    'token-auth-file',
    'enable-bootstrap-token-auth',
    'anonymous-auth',
    'api-audiences',
    'requestheader-client-ca-file',
    'requestheader-allowed-names',
    'requestheader-username-headers',
    'requestheader-group-headers',
    'requestheader-extra-headers-prefix',
    'requestheader-uid-headers',
    'service-account-issuer',
    'service-account-key-file',
    'service-account-signing-key-file',
    'service-account-extend-token-expiration',
    'service-account-max-token-expiration',
    'service-account-jwks-uri',
    ...admissionFlags,
    ...servingFlags,
    'allow-privileged',
    'runtime-config',
    'feature-gates',
    // There is no profiler to switch on, and endpoints are what an aggregated server is reached at in any case.
    'profiling',
    'enable-aggregator-routing',
    'service-cluster-ip-range',
    'service-node-port-range',
    'endpoint-reconciler-type',
    'event-ttl',
    'max-requests-inflight',
    'max-mutating-requests-inflight',
    'request-timeout',
    'min-request-timeout',
    'goaway-chance',
    'enable-priority-and-fairness',
    'shutdown-delay-duration',
    'shutdown-send-retry-after',
    'shutdown-watch-termination-grace-period',
    'livez-grace-period',
    'kubelet-client-certificate',
    'kubelet-client-key',
    'kubelet-certificate-authority',
    'kubelet-preferred-address-types',
    'proxy-client-cert-file',
    'proxy-client-key-file',
    ...auditFlags,
    ...encryptionFlags,
    ...authenticationFlags,
    ...authorizationFlags,
    'v',
    'logging-format',
    'version',
  ]),
}

const switchedGates = [
  'APIResponseCompression',
  'APIServerIdentity',
  'AuthorizePodWebsocketUpgradeCreatePermission',
  'WatchList',
  ...Object.keys(pluginGates),
]

/** Upstream's bound on the body of a request. */
const maxRequestBytes = 3 * 2 ** 20
const shutdownGraceMs = 2_000

export const kubeApiserver: ComponentMain = {
  name: 'kube-apiserver',
  version: versionLine,
  help: () => usage(table, 'The Kubernetes API server: validates and serves the objects of the cluster.'),
  start(argv, deps) {
    const flags = parseFlags(table, argv)
    return running(async (_fail, stopping) => {
      const ends: End[] = []
      // A step stays in the list until it has finished, so that a crash can cut short a graceful shutdown that hangs in it.
      const end = async (how?: { crash?: boolean }): Promise<void> => {
        for (let last = ends.at(-1); last; last = ends.at(-1)) {
          await last(how)
          if (ends.at(-1) === last) ends.pop()
        }
      }
      const drop = (): Promise<void> => end({ crash: true })
      const starting = startServer(flags, deps, ends, stopping)
      try {
        await untilAborted(starting, stopping)
      } catch (error) {
        await drop()
        // An interrupted start may still open its connection to the store.
        starting.then(drop, drop).catch(() => undefined)
        throw error
      }
      return { stop: end }
    })
  },
}

/** Ends something that has been started; the last one first. */
type End = (how?: { crash?: boolean }) => void | Promise<void>

async function startServer(flags: Flags, deps: HostedDeps, ends: End[], stopping: AbortSignal): Promise<void> {
  const { clock, logger, resolvePath } = deps
  const read = (name: string) => readFlagFile(flags, name, resolvePath)
  if (flags.list('etcd-servers').length === 0)
    throw new QuorateError('FlagMissing', '--etcd-servers must be specified', {
      remedy: 'Name the store, for example --etcd-servers=https://127.0.0.1:2379.',
    })
  const goawayChance = goawayChanceOf(flags)
  const origins = allowedOrigins(flags)
  const metrics = componentMetrics(reportedVersion(flags))
  const { isEnabled, measure } = featuresOf(flags, { component: 'kube-apiserver', switched: switchedGates, logger })
  measure(metrics)
  const encryption = await openEncryption(flags, deps, metrics)
  ends.push(() => encryption?.close())
  const storeAddress: StoreAddress = {
    servers: flags.list('etcd-servers'),
    tls: { ca: read('etcd-cafile'), cert: read('etcd-certfile'), key: read('etcd-keyfile') },
    prefix: flags.string('etcd-prefix'),
    compactionIntervalMs: flags.durationMs('etcd-compaction-interval'),
    clock,
    logger,
    resolvePath,
  }
  const plainStore = await openStore(storeAddress)
  ends.push(() => plainStore.close())
  const store = encryption?.over(plainStore) ?? plainStore
  const clientCa = read('client-ca-file')
  const serving = await servingPair(flags, deps)
  stopping.throwIfAborted()
  const ip = flags.string('advertise-address') || hostAddress(flags.string('bind-address'))
  const port = flags.int('secure-port')
  const requestHeaderCa = read('requestheader-client-ca-file')
  const clientCertificates = new ClientCertificates({
    clock,
    ...(clientCa ? { users: clientCa } : {}),
    ...(requestHeaderCa ? { frontProxies: requestHeaderCa } : {}),
  })
  const authorization = authorizationOf(flags, deps, metrics)
  const { authorizers } = authorization
  const server = new ApiServer({
    ...serverOptions(flags, deps, { store, metrics, isEnabled, ends, authorizers, ip, port, clientCa, requestHeaderCa }),
    componentProbes: componentProbes(deps, storeAddress),
  })
  ends.push(authorization.watch((changed) => server.setAuthorizers(changed)))
  encryption?.addChecks(server.health)
  const handle = server.handle.bind(server)
  const listening = await listen({
    host: flags.string('bind-address'),
    port,
    ...serving,
    ...tlsLimits(flags),
    namedCertificates: namedCertificates(flags, deps.resolvePath),
    clientCertificates,
    maxRequestBytes,
    compresses: isEnabled('APIResponseCompression'),
    ...(flags.int('http2-max-streams-per-connection') > 0 ? { maxStreams: flags.int('http2-max-streams-per-connection') } : {}),
    ...(goawayChance > 0 ? { goawayChance: { chance: goawayChance, random: deps.random } } : {}),
    handle: origins.length > 0 ? allowingOrigins(origins, handle) : handle,
  })
  logger.info('Serving securely', { address: `${flags.string('bind-address')}:${listening.port}` })
  const gone = new AbortController()
  ends.push(async (how) => {
    if (how?.crash) {
      gone.abort()
      await server.stop(how)
      await listening.close(0)
    } else await shutDown({ server, listening, clock }, shutDownOptions(flags))
    gone.abort()
  })
  const hosted: HostedApiServer = {
    gone: gone.signal,
    transport(pem) {
      const identity = pem === undefined ? {} : clientCertificates.ofPem(pem)
      return identity && server.transportOf(identity)
    },
  }
  const names = new Set([`127.0.0.1:${listening.port}`, `${ip.includes(':') ? `[${ip}]` : ip}:${listening.port}`])
  const health = async (path: string) => (await server.health.answer(path))?.status ?? 404
  const added = [...names].flatMap((name) => [deps.hostedApiServers?.add(name, hosted), deps.hostedHealth?.add(name, health)])
  ends.push(() => {
    for (const remove of added) remove?.()
  })
  stopping.throwIfAborted()
  await server.start()
  logger.info('All post-start hooks are done')
}

/** Throws FlagError beyond upstream's bounds: more would have clients connect all the time. */
function goawayChanceOf(flags: Flags): number {
  const text = flags.string('goaway-chance')
  const chance = Number(text)
  if (chance >= 0 && chance <= 0.02) return chance
  throw new FlagError(`--goaway-chance can not be less than 0 or greater than 0.02, not ${text}`)
}

function shutDownOptions(flags: Flags): ShutDownOptions {
  return {
    delayMs: flags.durationMs('shutdown-delay-duration'),
    sendRetryAfter: flags.bool('shutdown-send-retry-after'),
    finishMs: flags.durationMs('request-timeout'),
    graceMs: Math.max(shutdownGraceMs, flags.durationMs('shutdown-watch-termination-grace-period')),
  }
}

/** Where others reach a server that nobody told: upstream takes an address of the machine when it listens on all or on loopback. */
function hostAddress(bindAddress: string): string {
  const isOwn = bindAddress === '0.0.0.0' || bindAddress === '::' || bindAddress === '::1' || bindAddress.startsWith('127.')
  if (!isOwn) return bindAddress
  const outside = Object.values(networkInterfaces())
    .flat()
    .find((address) => address && !address.internal && address.family === 'IPv4')
  return outside?.address ?? '127.0.0.1'
}

interface Reached {
  readonly store: ApiServerOptions['store']
  readonly metrics: Metrics
  readonly isEnabled: (gate: string) => boolean
  readonly ends: End[]
  readonly authorizers: NonNullable<ApiServerOptions['authorizers']>
  readonly ip: string
  readonly port: number
  readonly clientCa: string | undefined
  readonly requestHeaderCa: string | undefined
}

function serverOptions(
  flags: Flags,
  deps: HostedDeps,
  { store, metrics, isEnabled, ends, authorizers, ip, port, clientCa, requestHeaderCa }: Reached,
): ApiServerOptions {
  const { clock, random, logger, resolvePath, hostname: machine = hostname() } = deps
  const read = (name: string) => readFlagFile(flags, name, resolvePath)
  const issuers = flags.list('service-account-issuer')
  const signingKeyPem = read('service-account-signing-key-file')
  const tokenFile = read('token-auth-file')
  const keyPems = flags.list('service-account-key-file').map((file) => readFile(resolvePath(file), 'service-account-key-file'))
  const [first = 30000, last = 32767] = flags.string('service-node-port-range').split('-').map(Number)
  const maxTokenMs = flags.durationMs('service-account-max-token-expiration')
  const audit = auditOptions(flags, deps, metrics)
  if (audit)
    // A webhook that is away does not hold the end up.
    ends.push(async (how) => {
      const kept = Promise.all(audit.sinks.map((sink) => sink.close()))
      if (!how?.crash) await Promise.race([kept, clock.sleep(shutdownGraceMs)])
    })
  const remote = remoteAuthentication(flags, deps, metrics, issuers)
  ends.push(() => remote.close())
  return {
    store,
    clock,
    random,
    logger,
    defer: (fn: () => void) => setImmediate(fn),
    authentication: {
      clientCertificates: clientCa !== undefined,
      ...(requestHeaderCa ? { requestHeader: requestHeaderOptions(flags) } : {}),
      ...(tokenFile === undefined ? {} : { tokenFile }),
      bootstrapTokens: flags.bool('enable-bootstrap-token-auth'),
      anonymous: remote.anonymous,
      ...(remote.anonymousPaths ? { anonymousPaths: remote.anonymousPaths } : {}),
      ...(remote.remoteTokens ? { remoteTokens: remote.remoteTokens } : {}),
      ...(flags.list('api-audiences').length ? { apiAudiences: flags.list('api-audiences') } : {}),
      ...(issuers.length
        ? {
            serviceAccounts: {
              issuers,
              keyPems,
              ...(signingKeyPem ? { signingKeyPem } : {}),
              ...(flags.string('service-account-jwks-uri') ? { jwksUri: flags.string('service-account-jwks-uri') } : {}),
              extendExpiration: flags.bool('service-account-extend-token-expiration'),
              ...(maxTokenMs > 0 ? { expirationSecondsMax: maxTokenMs / 1000 } : {}),
            },
          }
        : {}),
    },
    authorizers,
    admission: admissionOf(flags, deps, isEnabled),
    allocation: {
      serviceCidrs: flags.list('service-cluster-ip-range').length ? flags.list('service-cluster-ip-range') : ['10.0.0.0/24'],
      nodePorts: { first, last },
    },
    limits: {
      maxRequestsInFlight: flags.int('max-requests-inflight'),
      maxMutatingRequestsInFlight: flags.int('max-mutating-requests-inflight'),
      maxRequestBytes,
      requestTimeoutMs: flags.durationMs('request-timeout'),
      priorityAndFairness: flags.bool('enable-priority-and-fairness'),
      minRequestTimeoutSeconds: flags.int('min-request-timeout'),
    },
    ...servedBy(flags),
    livezGraceMs: flags.durationMs('livez-grace-period'),
    self: { ip, port },
    reconcileEndpoints: flags.string('endpoint-reconciler-type') !== 'none',
    identity: { name: `apiserver-${machine}-${port}`, hostname: machine },
    authenticationInfo: {
      ...(clientCa ? { clientCa } : {}),
      ...(requestHeaderCa ? { requestHeader: { clientCa: requestHeaderCa, ...headerNames(flags) } } : {}),
    },
    eventTtlSeconds: flags.durationMs('event-ttl') / 1000,
    gitVersion: reportedVersion(flags),
    platform: platformName,
    metrics,
    isEnabled,
    ...(audit ? { audit } : {}),
    compression: { gzip: (bytes) => gzipSync(bytes), gunzip: (bytes) => gunzipSync(bytes) },
    connect: (access) => kubeletConnector(access, connectorOptions(flags, deps)),
    aggregate: (access) => remoteServers(access, aggregationOptions(flags, deps)),
    webhooks: webhookCaller(deps.route),
  }
}

function servedBy(flags: Flags): Pick<ApiServerOptions, 'isServed'> {
  const isServed = runtimeConfig(flags.list('runtime-config'))
  return isServed ? { isServed } : {}
}

function connectorOptions(flags: Flags, { random, resolvePath, route }: HostedDeps): KubeletConnectorOptions {
  const read = (name: string) => readFlagFile(flags, name, resolvePath)
  const [certificateAuthority, clientCertificate, clientKey] = [
    read('kubelet-certificate-authority'),
    read('kubelet-client-certificate'),
    read('kubelet-client-key'),
  ]
  return {
    random,
    ...(certificateAuthority ? { certificateAuthority } : {}),
    ...(clientCertificate && clientKey ? { clientCertificate, clientKey } : {}),
    preferredAddressTypes: flags.list('kubelet-preferred-address-types'),
    ...(route ? { route } : {}),
  }
}

function aggregationOptions(flags: Flags, { random, resolvePath, route }: HostedDeps): RemoteServerOptions {
  const certificate = readFlagFile(flags, 'proxy-client-cert-file', resolvePath)
  const key = readFlagFile(flags, 'proxy-client-key-file', resolvePath)
  return { random, ...(certificate && key ? { certificate, key } : {}), ...(route ? { route } : {}) }
}

/** --requestheader-*, as given. */
function headerNames(flags: Flags) {
  return {
    allowedNames: flags.list('requestheader-allowed-names'),
    usernameHeaders: flags.list('requestheader-username-headers'),
    uidHeaders: flags.list('requestheader-uid-headers'),
    groupHeaders: flags.list('requestheader-group-headers'),
    extraHeaderPrefixes: flags.list('requestheader-extra-headers-prefix'),
  }
}

function requestHeaderOptions(flags: Flags): RequestHeaderOptions {
  const { allowedNames, ...names } = headerNames(flags)
  const lower = (values: readonly string[]) => values.map((value) => value.toLowerCase())
  return {
    allowedNames,
    usernameHeaders: lower(names.usernameHeaders),
    uidHeaders: lower(names.uidHeaders),
    groupHeaders: lower(names.groupHeaders),
    extraHeaderPrefixes: lower(names.extraHeaderPrefixes),
  }
}

/**
 * The serving certificate of the flags, or the server's own. Upstream keeps that below /run when no --cert-dir is given: one place for the
 * whole machine, which servers of several users and clusters would fight for.
 */
async function servingPair(flags: Flags, { clock, resolvePath }: HostedDeps): Promise<{ cert: string; key: string }> {
  const cert = readFlagFile(flags, 'tls-cert-file', resolvePath)
  const key = readFlagFile(flags, 'tls-private-key-file', resolvePath)
  if (cert && key) return { cert, key }
  return ownCertificate({
    directory: flags.has('cert-dir') ? resolvePath(flags.string('cert-dir')) : '',
    name: 'apiserver',
    names: {
      commonName: 'kube-apiserver',
      dnsNames: ['localhost', 'kubernetes', 'kubernetes.default', 'kubernetes.default.svc', hostname()],
      ipAddresses: ['127.0.0.1'],
    },
    nowMs: clock.now(),
  })
}
