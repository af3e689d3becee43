import type { Credentials, UserInfo } from './authn/authenticator.js'
import type { UpgradeConnection } from './http/upgrade-connection.js'

/** One request, however it came: over HTTPS, or from a client in the same process. */
export interface ApiRequest {
  readonly method: string
  /** Decoded path without the query: "/api/v1/pods". */
  readonly path: string
  readonly query: URLSearchParams
  /** As the client wrote it; absent for callers inside the process. */
  readonly uri?: string
  readonly credentials: Credentials
  /** Every value of a header by lower-case name. */
  headerValues(name: string): readonly string[]
  /** The whole body. Rejects with StatusError RequestEntityTooLarge beyond the server's limit. */
  body(): Promise<Uint8Array>
  /** Set by callers inside the process: authentication is skipped. */
  readonly user?: UserInfo
  /**
   * Is set if the server sends this request while it serves another one. FaultRules do not apply to it, and neither does flow control,
   * because it could wait for the seat that the outer request holds.
   */
  readonly isNested?: true
  readonly remoteAddress?: string
  /** Aborted when the caller has gone away. */
  readonly signal: AbortSignal
  /** Ends the request as a lost connection would. A later response is discarded. */
  disconnect(): void
}

/** Where the answer goes. Exactly one of the functions is called, once. */
export interface Responder {
  respond(status: number, headers: Headers, chunks: readonly Uint8Array[]): void
  stream(status: number, headers: Headers): ByteSink
  /** Takes the connection over. Only there when the request asks to change the protocol. */
  readonly takeOver?: () => UpgradeConnection
}

export type Headers = Readonly<Record<string, string | readonly string[]>>

/** A response that goes on: a watch, a followed log. */
export interface ByteSink {
  /** False when the reader is slower than the writer: wait for `drained` before much more. */
  write(chunk: Uint8Array): boolean
  drained(): Promise<void>
  end(): void
  /** Called once when the reader has gone. */
  onClose(fn: () => void): void
}

export const jsonHeaders: Headers = { 'content-type': 'application/json', 'cache-control': 'no-cache, private' }

/** Bytes of an answer. */
export function sizeOf(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((sum, { length }) => sum + length, 0)
}

export function isHealthPath(path: string): boolean {
  return path.startsWith('/healthz') || path.startsWith('/livez') || path.startsWith('/readyz')
}
