/**
 * The gateway connects a lab's network with this machine without changing the machine's links, routes or firewall. Its outer half runs
 * on the machine and its inner half in the lab's network. They exchange connections through Unix sockets: connections to Services go in,
 * and image pulls go out. If the inner half is a container, multiplex.ts carries those sockets.
 *
 * A container keeps the release that created it, so the inner half's configuration and sockets must stay compatible.
 */
import { join } from 'node:path'
import { writeFileAtomically } from '../../../../base/node/files.js'
import { v8Flags } from '../../../../component-base/v8-tuning.js'
import type { RegistryRelay } from '../../../config/layout/registries.js'
import type { LocalContext } from '../../../context.js'
import type { ProxySettings } from '../../../linux/container-host/https-proxy.js'
import type { ServiceAccessConfig } from '../../../services/service-access.js'

export interface OuterGatewayConfig {
  readonly kind: 'outer-gateway'
  /** The directory of the sockets. */
  readonly dir: string
  readonly link: GatewayLink
  readonly services: Omit<ServiceAccessConfig, 'tunnel'>
  readonly registries: readonly RegistryRelay[]
  /** Undefined if the hosts do not pull through the gateway. */
  readonly proxy: ProxySettings | undefined
}

export type GatewayLink = NamespaceLink | ContainerLink

export interface NamespaceLink {
  readonly kind: 'namespace'
  /** The port on 127.0.0.1 that leads to the API. */
  readonly apiPort: number
  readonly innerCommand: readonly string[]
  /** A process in the lab's network namespace, and the gateway's address there. Undefined for an offline lab. */
  readonly egress: { readonly fabricPid: number; readonly address: string } | undefined
}

/** Each command connects its input and output to a socket of the inner half. */
export interface ContainerLink {
  readonly kind: 'container'
  readonly inboundCommand: readonly string[]
  readonly outboundCommand: readonly string[]
  /** Set if the engine publishes the API on another machine's loopback. */
  readonly api?: ApiRelay | undefined
  /** Set if the container does not exist yet. It has the command that starts it, and that command's QUORATE_HOME. */
  readonly start?: { readonly command: readonly string[]; readonly home: string } | undefined
}

export interface ApiRelay {
  /** The port on 127.0.0.1 that the outer half serves. */
  readonly port: number
  /** The address of the gateway in the lab's network. */
  readonly gateway: string
}

export interface InnerSettings {
  /** The address of the gateway in the lab's network. */
  readonly address: string
  /** The addresses at which the API may be. A request uses the first one that accepts the connection. */
  readonly apiAddresses: readonly string[]
  /** The addresses of the control plane nodes, for the times when none of `apiAddresses` accepts a connection. */
  readonly fallbackAddresses?: readonly string[]
  readonly offline: boolean
  readonly registries: readonly RegistryRelay[]
}

export interface InnerGatewayConfig extends InnerSettings {
  readonly kind: 'inner-gateway'
  readonly dir: string
  readonly isContainer: boolean
}

export const gatewayProcess = 'gateway'
export const proxyPort = 3_128
export const apiServerPort = 6_443

/** The names of the sockets. */
export const sockets = {
  api: 'api.sock',
  tunnel: 'tunnel.sock',
  proxy: 'proxy.sock',
  inbound: 'inbound.sock',
  outbound: 'outbound.sock',
} as const

/** Saves the configuration of a half that runs on this machine, and returns its command. */
export function gatewayCommand({ launcher }: LocalContext, config: OuterGatewayConfig | InnerGatewayConfig): string[] {
  const file = join(config.dir, `${config.kind}.json`)
  writeFileAtomically(file, `${JSON.stringify(config)}\n`)
  return [launcher.node, ...v8Flags('small'), launcher.entry, 'lab-gateway', '--config', file]
}
