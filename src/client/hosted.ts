/** The services that a process provides to the components that it hosts: path and address mapping, and access to in-process servers. */
import type { ComponentDeps } from '../base/component.js'
import type { LogSettings } from '../base/logger.js'
import type { Transport } from './client.js'
import type { SharedEvents } from './shared-events.js'
import type { Dial } from '../base/node/dialing-agent.js'

/** The dependencies of a hosted component, in addition to the clock, the random source and the logger. */
export interface HostedDeps extends ComponentDeps {
  /** Writes a line that is already formatted, such as a child process's output. Returns false if the line was dropped. */
  output?(line: string): boolean
  /** Applies the `logging` section of a configuration file to the logger. Logging flags take precedence. */
  configureLogging?(settings: LogSettings): void
  /** Maps a path in a flag or configuration file to its path on disk. Each node of a local cluster has its own root directory. */
  resolvePath(path: string): string
  /**
   * Returns the host to dial in place of `host`. Nodes of a local cluster have simulated addresses, and their servers listen on the same
   * port of the loopback address. If absent, hosts are dialed unchanged.
   */
  route?(host: string): string
  /** Connects an API server to a host that `route` returned. It leads to pods in another network namespace, and leaves other hosts to `direct`. */
  readonly tunnel?: ((host: string, port: number, direct: Dial) => ReturnType<Dial>) | undefined
  /** Set in the nodes of a simulated cluster, which share the user's machine. */
  readonly localPorts?: LocalPorts
  /** The node's host name. Defaults to the name of the host that runs this process. */
  readonly hostname?: string
  /** The environment variables of the component's container. Defaults to `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>>
  /** The API servers in this process, which a component calls directly instead of over the network. */
  readonly hostedApiServers?: HostedApiServers
  /** Lets the controller manager and the scheduler in this process share the objects of their watches. */
  readonly sharedEvents?: SharedEvents
  /** The health checks of the servers in this process. If absent, probes use the network. */
  readonly hostedHealth?: HostedHealth
  /** Imports Quorate's built-in pause image under `name` into a container runtime. */
  readonly importPauseImage?: (runtime: { readonly name: string; readonly socket: string }, name: string) => Promise<void>
}

/** The ports of the user's machine on which a simulated cluster may reach any program. */
export interface LocalPorts {
  /** Returns whether a port is one of the cluster's own, or one that the user has listed. */
  isOpen(port: number): boolean
  /** Returns the user's next step for a closed port, in the imperative and in lowercase. */
  howToOpen(port: number): string
  /** False if another author chose the cluster's objects, as in a copy. A caBundle among them then opens no port. */
  readonly trustsCaBundles: boolean
  /** The address of the node of `--runtime process`. All its ports are open, because its pods are programs of this machine. */
  readonly processNode?: string | undefined
}

/** A registry of the health checks of the servers in this process. */
export interface HostedHealth {
  /** Registers a check under `host:port` or a component name. Returns a function that removes it. */
  add(address: string, check: HealthCheck): () => void
  /** Returns the check that is registered under `host:port` or a component name. */
  find(address: string): HealthCheck | undefined
}

/** Returns the HTTP status code that a GET of `path`, such as "/readyz", would receive. */
export type HealthCheck = (path: string) => Promise<number>

/** A registry of the API servers in this process. */
export interface HostedApiServers {
  /** Registers the API server that serves `host:port`. Returns a function that removes it. */
  add(address: string, server: HostedApiServer): () => void
  /** Returns the API server that serves `host:port`, if it runs in this process. */
  find(address: string): HostedApiServer | undefined
}

/** An API server that runs in this process. */
export interface HostedApiServer {
  /**
   * Returns an in-process transport that authenticates with a PEM client certificate, or undefined if the server rejects the certificate.
   * Without a certificate, each request authenticates with its bearer token.
   */
  transport(clientCertificate?: string): Transport | undefined
  /** Aborted when the server stops or crashes. Requests in flight then fail as they would on a lost connection. */
  readonly gone?: AbortSignal
}
