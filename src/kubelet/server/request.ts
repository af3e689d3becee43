import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'

/** A kubelet request that the listener has authenticated and authorized. */
export interface ServerRequest {
  readonly method: string
  readonly path: string
  readonly query: URLSearchParams
  /** Values of a header by its lower-case name. */
  headerValues(name: string): readonly string[]
  /** Aborted when the client disconnects. */
  readonly signal: AbortSignal
}

export interface ServerSink {
  /** Returns false if the buffer is full. The caller should then wait for `drained`. */
  write(chunk: Uint8Array): boolean
  drained(): Promise<void>
  end(): void
  onClose(fn: () => void): void
}

/** Sends the response. A handler calls exactly one of these functions. */
export interface ServerReply {
  respond(status: number, headers: Readonly<Record<string, string>>, chunks: readonly Uint8Array[]): void
  stream(status: number, headers: Readonly<Record<string, string>>): ServerSink
  /** Takes over the connection. It is present only for an upgrade request. */
  readonly takeOver?: () => { readonly socket: Duplex; readonly head: Uint8Array; readonly message: IncomingMessage }
}

const textHeaders = { 'content-type': 'text/plain; charset=utf-8' }
const jsonHeaders = { 'content-type': 'application/json' }

export function replyText(reply: ServerReply, status: number, text: string): void {
  reply.respond(status, textHeaders, [Buffer.from(text)])
}

export function replyJson(reply: ServerReply, value: unknown): void {
  reply.respond(200, jsonHeaders, [Buffer.from(JSON.stringify(value))])
}
