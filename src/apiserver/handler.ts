import type { Credentials, UserInfo } from './authn/authenticator.js'
import type { UpgradeConnection } from './http/upgrade-connection.js'

/** A request from HTTPS or from a client in the same process. */
export interface ApiRequest {
  readonly method: string
  /** Decoded path without the query: "/api/v1/pods". */
  readonly path: string
  readonly query: URLSearchParams
  /** The raw request URI. It is undefined for in-process clients. */
  readonly uri?: string
  readonly credentials: Credentials
  /** Every value of a header by lower-case name. */
  headerValues(name: string): readonly string[]
  /** The whole body. Rejects with StatusError RequestEntityTooLarge beyond the server's limit. */
  body(): Promise<Uint8Array>
  /** If an in-process client sets this, authentication is skipped. */
  readonly user?: UserInfo
  /**
   * Is set if the server sends this request while it serves another one. FaultRules do not apply to it, and neither does flow control,
   * because it could wait for the seat that the outer request holds.
   */
  readonly isNested?: true
  readonly remoteAddress?: string
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal
  /** The same as `signal.aborted`, from a transport for which creating the signal is expensive. */
  readonly isAborted?: boolean
  /** Ends the request as a lost connection would. A later response is discarded. */
  disconnect(): void
}

/** Sends the response. A handler calls exactly one of these functions, once. */
export interface Responder {
  respond(status: number, headers: Headers, chunks: readonly Uint8Array[]): void
  stream(status: number, headers: Headers): ByteSink
  /** Hijacks the connection. It is set only for protocol upgrade requests. */
  readonly takeOver?: () => UpgradeConnection
}

export type Headers = Readonly<Record<string, string | readonly string[]>>

/** A streaming response, such as a watch or a followed log. */
export interface ByteSink {
  /** Returns false if the client is falling behind. The caller should then wait for `drained`. */
  write(chunk: Uint8Array): boolean
  /** Like `write`, for many parts of a list. A sink has it if it can do better than to join them. */
  writeBulk?(parts: readonly Uint8Array[]): boolean
  drained(): Promise<void>
  end(): void
  /** Calls `fn` once when the stream closes. */
  onClose(fn: () => void): void
}

export const jsonHeaders: Headers = { 'content-type': 'application/json', 'cache-control': 'no-cache, private' }

export function sizeOf(chunks: readonly Uint8Array[]): number {
  return chunks.reduce((sum, { length }) => sum + length, 0)
}

export function isHealthPath(path: string): boolean {
  return path.startsWith('/healthz') || path.startsWith('/livez') || path.startsWith('/readyz')
}
