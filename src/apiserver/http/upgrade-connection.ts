import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'

/** A connection that a handler has taken over. No response has been written to it yet. */
export interface UpgradeConnection {
  readonly socket: Duplex
  /** The bytes that the client sent after the request headers. */
  readonly head: Uint8Array
  readonly message: IncomingMessage
}
