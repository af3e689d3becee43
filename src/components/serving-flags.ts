/** Parses the secure serving flags that kube-controller-manager and kube-scheduler share. */
import type { Client } from '../client/client.js'
import type { Flags } from '../component-base/flags/flags.js'
import type { HostedDeps } from '../client/hosted.js'
import { connectAccess } from '../client/kubeconfig/connect.js'
import { componentAccess } from '../client/kubeconfig/in-cluster.js'
import type { ServeOptions } from '../apiserver/component-server/serve.js'
import { certificateFiles } from '../apiserver/http/certificate-files.js'
import { requestHeaderOptions } from './request-header-flags.js'
import { readFlagFile } from '../component-base/flags/flag-files.js'
import { tlsFlags, tlsLimits } from './tls-limits.js'
import { clientCaFiles } from '../apiserver/http/client-ca-files.js'

export const servingFlags: readonly string[] = [
  'bind-address',
  'secure-port',
  'tls-cert-file',
  'tls-private-key-file',
  ...tlsFlags,
  'cert-dir',
  'http2-max-streams-per-connection',
  'client-ca-file',
  'authentication-kubeconfig',
  'authentication-skip-lookup',
  'authentication-tolerate-lookup-failure',
  'authentication-token-webhook-cache-ttl',
  'authorization-kubeconfig',
  'authorization-always-allow-paths',
  'authorization-webhook-cache-authorized-ttl',
  'authorization-webhook-cache-unauthorized-ttl',
  'requestheader-client-ca-file',
  'requestheader-allowed-names',
  'requestheader-username-headers',
  'requestheader-group-headers',
  'requestheader-extra-headers-prefix',
  'requestheader-uid-headers',
]

export type FlagServing = Pick<
  ServeOptions,
  | 'host'
  | 'port'
  | 'cert'
  | 'key'
  | 'certificateFiles'
  | 'flags'
  | 'certDir'
  | 'clientCa'
  | 'frontProxyCa'
  | 'clientCaFiles'
  | 'maxStreams'
  | 'tls'
  | 'auth'
  | 'lookupAuthorities'
>

interface ServingComponent {
  readonly component: string
  /** If true, delegated authentication and authorization also default to the pod's ServiceAccount. */
  readonly usesServiceAccount: boolean
}

/** Returns the serving options. `close` closes the clients for delegated authentication and authorization. */
export function servingOf(
  flags: Flags,
  deps: HostedDeps,
  { component, usesServiceAccount }: ServingComponent,
): FlagServing & { close(): Promise<void> } {
  const read = (name: string) => readFlagFile(flags, name, deps.resolvePath)
  const clients: Client[] = []
  const clientOf = (name: string) => {
    if (flags.string(name) === '' && !usesServiceAccount) return undefined
    const client = connectAccess(componentAccess(flags.string(name), deps), deps, { userAgent: component })
    clients.push(client)
    return client
  }
  const [cert, key, clientCa, frontProxyCa] = [
    read('tls-cert-file'),
    read('tls-private-key-file'),
    read('client-ca-file'),
    read('requestheader-client-ca-file'),
  ]
  const authenticationClient = clientOf('authentication-kubeconfig')
  const sameFile = flags.string('authorization-kubeconfig') === flags.string('authentication-kubeconfig')
  const authorizationClient = sameFile ? authenticationClient : clientOf('authorization-kubeconfig')
  return {
    host: flags.string('bind-address'),
    port: flags.int('secure-port'),
    ...(cert ? { cert } : {}),
    ...(key ? { key } : {}),
    certificateFiles: certificateFiles(flags.string('tls-cert-file'), flags.string('tls-private-key-file'), deps.resolvePath),
    flags: flags.printed(),
    ...(flags.string('cert-dir') ? { certDir: deps.resolvePath(flags.string('cert-dir')) } : {}),
    ...(clientCa ? { clientCa } : {}),
    ...(frontProxyCa ? { frontProxyCa } : {}),
    clientCaFiles: clientCaFiles(
      { users: flags.string('client-ca-file'), frontProxies: flags.string('requestheader-client-ca-file') },
      deps.resolvePath,
    ),
    ...(flags.int('http2-max-streams-per-connection') > 0 ? { maxStreams: flags.int('http2-max-streams-per-connection') } : {}),
    tls: tlsLimits(flags),
    lookupAuthorities: !flags.bool('authentication-skip-lookup'),
    auth: {
      ...(authenticationClient ? { authenticationClient } : {}),
      ...(authorizationClient ? { authorizationClient } : {}),
      ...(frontProxyCa ? { requestHeader: requestHeaderOptions(flags) } : {}),
      anonymous: true,
      alwaysAllowPaths: flags.list('authorization-always-allow-paths'),
      tokenTtlMs: flags.durationMs('authentication-token-webhook-cache-ttl'),
      allowedTtlMs: flags.durationMs('authorization-webhook-cache-authorized-ttl'),
      deniedTtlMs: flags.durationMs('authorization-webhook-cache-unauthorized-ttl'),
    },
    close: async () => void (await Promise.all(clients.map((client) => client.close()))),
  }
}
