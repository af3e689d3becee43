/**
 * A plugin parses its directives in a server block and returns a link of the handler chain. The chain has CoreDNS's order, regardless of
 * the order in the file.
 */
import type { Clock } from '../base/clock.js'
import type { Metrics } from '../base/metrics.js'
import type { Random } from '../base/random.js'
import type { Client } from '../client/client.js'
import type { Logger } from '../base/logger.js'
import type { Answer, Handler } from './answer.js'
import type { Directive, ServerBlock } from './corefile/corefile.js'
import { CorefileError, type Place } from './corefile/error.js'
import type { HttpHub } from './http-hub.js'
import type { DnsLog } from './log.js'
import type { DnsMetrics } from './metrics.js'
import type { Query } from './wire/reader.js'
import type { Network } from './sockets/network.js'

/** The dependencies that the process provides to plugins. */
export interface DnsDeps {
  readonly clock: Clock
  readonly random: Random
  readonly log: DnsLog
  /** The logger for the API client's informers. */
  readonly logger: Logger
  readonly registry: Metrics
  readonly metrics: DnsMetrics
  readonly network: Network
  /** A file's text. Throws when it cannot be read. */
  readFile(path: string): string
  /** Returns an API client. Throws QuorateError if no credentials are available. */
  cluster(access: ClusterAccessOptions): Client
  readonly http: HttpHub
  /** Reloads the Corefile if it has changed. Never rejects. */
  checkCorefile(): Promise<void>
  /** Stops the process after a fatal error. */
  fail(error: Error): void
}

/** The kubernetes plugin's `endpoint`, `tls` and `kubeconfig` options. Without them, it uses the pod's ServiceAccount. */
export interface ClusterAccessOptions {
  readonly kubeconfig?: string
  readonly context?: string
  readonly endpoint?: string
  readonly tls?: { readonly cert: string; readonly key: string; readonly ca: string }
}

/** The context in which the plugins of one server block are set up. */
export interface Setup extends DnsDeps {
  readonly block: ServerBlock
  /** The zones of the block's keys. */
  readonly zones: readonly string[]
  readonly port: number
  /** The server's name in metrics, such as "dns://:53". */
  readonly server: string
  /** Sends a query through this server's whole chain, for example to follow a CNAME. */
  resolve(query: Query): Promise<Answer>
  /** Returns the actual listening port, which differs from `port` if that is 0. */
  boundPort(): number
  readonly instance: InstanceState
  /** The enabled plugins of the block. The map is complete once the block has started. */
  readonly plugins: ReadonlyMap<string, Link>
  /** Addresses to listen on instead of all. */
  readonly hosts: string[]
}

/** The state that all server blocks of one Corefile share. */
export interface InstanceState {
  readonly links: { readonly name: string; readonly link: Link }[]
  /** True once shutdown has begun. */
  ending: boolean
}

/** The hooks that a plugin adds to a server. */
export interface Link {
  handler?(next: Handler): Handler
  /** Called for each response after it has been encoded. */
  observe?(event: Answered): void
  /** Called once the server is listening. */
  start?(): Promise<void> | void
  /** Called before the server starts listening. */
  prepare?(): Promise<void> | void
  stop?(): Promise<void> | void
  /** Called during shutdown, while the server still answers queries. */
  lameduck?(): Promise<void>
  /** A plugin without this method is always ready. */
  ready?(): boolean
}

export interface Answered {
  readonly query: Query
  readonly answer: Answer
  /** The server's name, such as "dns://:53". */
  readonly server: string
  readonly zone: string
  /** The size of the encoded response. */
  readonly sizeBytes: number
  readonly truncated: boolean
  readonly elapsedMs: number
}

export interface Plugin {
  readonly name: string
  /** Takes the plugin's directives in the block, of which there is at least one. Throws CorefileError. */
  setup(directives: readonly Directive[], setup: Setup): Link
}

/** Returns the directive of a plugin that may appear only once in a block. */
export function onlyOne(directives: readonly Directive[]): Directive {
  const [first, second] = directives
  if (second) throw new CorefileError(second, `${JSON.stringify(second.name)} can only be specified once in each server block`)
  return first as Directive
}

export function argumentError({ file, line, name }: Directive): CorefileError {
  return new CorefileError({ file, line }, `Wrong argument count or unexpected line ending after '${name}'`)
}

/** Returns the arguments. Throws CorefileError unless their number is between `min` and `max`. */
export function argsOf(directive: Directive, min: number, max = min): readonly string[] {
  if (directive.args.length < min || directive.args.length > max) throw argumentError(directive)
  return directive.args
}

export function unknownProperty({ file, line, name }: Directive): CorefileError {
  return new CorefileError({ file, line }, `unknown property '${name}'`)
}

/** Returns the error for a CoreDNS property that Quorate does not implement. */
export function notImplemented({ file, line, name }: Directive): CorefileError {
  return new CorefileError({ file, line }, `Quorate does not implement the CoreDNS property '${name}'`)
}

export function corefileError(place: Place, message: string): CorefileError {
  return new CorefileError(place, message)
}
