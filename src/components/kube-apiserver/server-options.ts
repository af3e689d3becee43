/** Translates the flags of `quorate kube-apiserver` into ApiServerOptions. */
import { hostname } from 'node:os'
import type { Metrics } from '../../base/metrics.js'
import type { ServerAccess } from '../../apiserver/access.js'
import type { ApiServerOptions } from '../../apiserver/server.js'
import { type RemoteServerOptions, remoteServers } from '../../apiserver/aggregation/remote-server.js'
import type { Flags } from '../../component-base/flags/flags.js'
import { kubeletConnector, type KubeletConnectorOptions } from '../../apiserver/kubelet-connector/connector.js'
import { webhookCaller } from '../../apiserver/webhooks/webhook-caller.js'
import { guardedConnectorOptions, guardedRemoteServers, guardedWebhookCaller } from '../../component-base/local-ports/guarded-callers.js'
import { listFromCaches, type SimulatedNetwork } from '../../component-base/local-ports/guarded-dial.js'
import { platformName } from '../../api/version.js'
import { admissionOf } from './admission.js'
import { clientPair } from './client-certificates.js'
import { remoteAuthentication } from './authentication.js'
import { auditOptions } from './audit.js'
import { readFlagFile, readFlagPath } from '../../component-base/flags/flag-files.js'
import { disabledPodSubresources } from './pod-subresources.js'
import { checkTokenSigningKey } from '../token-signing-key.js'
import { routeKwokAddress } from './kwok-route.js'
import { nodePortRange } from './node-port-range.js'
import { openApiCompression } from './openapi-compression.js'
import { reportedVersion } from './reported-version.js'
import { runtimeConfig } from './runtime-config.js'
import type { HostedDeps } from '../../client/hosted.js'
import { requestHeaderOptions } from '../request-header-flags.js'
import { builtInMetrics } from '../../metrics-server/built-in.js'
import { permissiveBackendsFlag } from '../../component-base/flags/own-flags.js'
import type { AuthenticationInfo } from '../../apiserver/bootstrap/authentication-info.js'
import type { ClientCas } from '../../apiserver/http/certificate.js'

/** Upstream's bound on the body of a request. */
export const maxRequestBytes = 3 * 2 ** 20
export const shutdownGraceMs = 2_000

/** A shutdown step. Steps run in the reverse order of their registration. */
export type End = (how?: { crash?: boolean }) => void | Promise<void>

interface Reached {
  readonly store: ApiServerOptions['store']
  readonly metrics: Metrics
  readonly isEnabled: (gate: string) => boolean
  readonly ends: End[]
  readonly authorizers: NonNullable<ApiServerOptions['authorizers']>
  readonly ip: string
  readonly port: number
  readonly clientCas: ClientCas
}

export function serverOptions(
  flags: Flags,
  deps: HostedDeps,
  { store, metrics, isEnabled, ends, authorizers, ip, port, clientCas }: Reached,
): ApiServerOptions {
  const { clock, random, logger, resolvePath, hostname: machine = hostname() } = deps
  const read = (name: string) => readFlagFile(flags, name, resolvePath)
  const issuers = flags.list('service-account-issuer')
  const signingKeyPem = read('service-account-signing-key-file')
  checkTokenSigningKey('service-account-signing-key-file', signingKeyPem, isEnabled)
  const tokenFile = read('token-auth-file')
  const keyPems = flags.list('service-account-key-file').map((file) => readFlagPath('service-account-key-file', resolvePath(file)))
  const { first, last } = nodePortRange(flags.string('service-node-port-range'))
  const maxTokenMs = flags.durationMs('service-account-max-token-expiration')
  const audit = auditOptions(flags, deps, metrics)
  if (audit)
    // An unreachable webhook must not block the shutdown.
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
      clientCertificates: clientCas.users !== undefined,
      ...(clientCas.frontProxies === undefined ? {} : { requestHeader: requestHeaderOptions(flags) }),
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
    admission: admissionOf(flags, deps, isEnabled, (stop) => ends.push(stop)),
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
    disabledPodSubresources: disabledPodSubresources(flags),
    livezGraceMs: flags.durationMs('livez-grace-period'),
    self: { ip, port },
    reconcileEndpoints: flags.string('endpoint-reconciler-type') !== 'none',
    identity: { name: `apiserver-${machine}-${port}`, hostname: machine },
    routingHost: flags.bool('enable-aggregator-routing') ? undefined : machine,
    authenticationInfo: authenticationInfoOf(flags, clientCas),
    eventTtlSeconds: flags.durationMs('event-ttl') / 1000,
    allowPrivileged: flags.bool('allow-privileged'),
    gitVersion: reportedVersion(flags),
    platform: platformName,
    metrics,
    isEnabled,
    ...(audit ? { audit } : {}),
    compression: openApiCompression(),
    ...callers(flags, deps),
    fallbackApis(access) {
      if (!flags.bool('enable-resource-metrics')) return []
      const resourceMetrics = builtInMetrics({ clock, logger, client: () => access.client })
      ends.push(() => resourceMetrics.stop())
      return resourceMetrics.apis
    },
  }
}

function servedBy(flags: Flags): Pick<ApiServerOptions, 'isServed'> {
  const isServed = runtimeConfig(flags.list('runtime-config'))
  return isServed ? { isServed } : {}
}

/** Returns the parts that connect to the addresses in API objects. */
function callers(flags: Flags, deps: HostedDeps): Pick<ApiServerOptions, 'connect' | 'aggregate' | 'webhooks' | 'simulation'> {
  const { route = (host) => host, tunnel, localPorts } = deps
  const permissive = flags.bool(permissiveBackendsFlag.name)
  if (!localPorts)
    return {
      simulation: { permissive },
      connect: (access) => kubeletConnector(access, connectorOptions(flags, deps)),
      aggregate: (access) => remoteServers(access, aggregationOptions(flags, deps)),
      webhooks: webhookCaller(),
    }
  // The API server's constructor calls `aggregate`, before any request.
  let serverAccess: ServerAccess
  const network: SimulatedNetwork = {
    route: (host) => routeKwokAddress(route(host), serverAccess),
    tunnel,
    localPorts,
    list: listFromCaches(() => serverAccess),
  }
  return {
    // The tunnel itself falls back to the loopback address for a simulated pod.
    simulation: { permissive, route: tunnel ? () => '127.0.0.1' : network.route },
    connect: (access) => kubeletConnector(access, { ...connectorOptions(flags, deps), ...guardedConnectorOptions(network) }),
    aggregate(access) {
      serverAccess = access
      return guardedRemoteServers(access, aggregationOptions(flags, deps), network)
    },
    webhooks: guardedWebhookCaller(network),
  }
}

function connectorOptions(flags: Flags, deps: HostedDeps): KubeletConnectorOptions {
  const certificateAuthority = readFlagFile(flags, 'kubelet-certificate-authority', deps.resolvePath)
  return {
    random: deps.random,
    ...(certificateAuthority ? { certificateAuthority } : {}),
    clientPair: clientPair(flags, 'kubelet-client-certificate', 'kubelet-client-key', deps),
    preferredAddressTypes: flags.list('kubelet-preferred-address-types'),
  }
}

function aggregationOptions(flags: Flags, deps: HostedDeps): RemoteServerOptions {
  return { random: deps.random, clientPair: clientPair(flags, 'proxy-client-cert-file', 'proxy-client-key-file', deps) }
}

/** Returns the settings that the server publishes for extension API servers. */
export function authenticationInfoOf(flags: Flags, { users, frontProxies }: ClientCas): AuthenticationInfo {
  return {
    ...(users ? { clientCa: users } : {}),
    ...(frontProxies ? { requestHeader: { clientCa: frontProxies, ...headerNames(flags) } } : {}),
  }
}

/** Returns the values of the --requestheader-* flags in their original case. */
function headerNames(flags: Flags) {
  return {
    allowedNames: flags.list('requestheader-allowed-names'),
    usernameHeaders: flags.list('requestheader-username-headers'),
    uidHeaders: flags.list('requestheader-uid-headers'),
    groupHeaders: flags.list('requestheader-group-headers'),
    extraHeaderPrefixes: flags.list('requestheader-extra-headers-prefix'),
  }
}
