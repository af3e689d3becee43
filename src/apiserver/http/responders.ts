import { randomUUID } from 'node:crypto'
import { constants, type OutgoingHttpHeaders, type ServerHttp2Stream } from 'node:http2'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { WebSocketServer } from 'ws'
import { type ByteSink, type Headers, type Responder, sizeOf } from '../handler.js'
import { borrowBuffer, piecesIn, returnBuffer } from './coalesced.js'
import { messageSink } from './message-sink.js'
import { drained, type Sink, write } from './sink.js'
import type { UpgradeConnection } from './upgrade-connection.js'

/** Returns the client's Audit-ID or a new one. With an audit policy, the auditor's ID overrides it. */
function auditId(given: string | string[] | undefined): string {
  return (Array.isArray(given) ? given[0] : given) || randomUUID()
}

/** Returns the responder for an HTTP/2 stream. Writes to a closed stream are ignored. `id` is the request's Audit-ID header. */
export function streamResponder(stream: ServerHttp2Stream, id: string | string[] | undefined): Responder {
  const isGone = () => stream.destroyed || stream.closed || stream.headersSent
  return {
    respond(status, headers, chunks) {
      if (isGone()) return
      const length = sizeOf(chunks)
      const head: OutgoingHttpHeaders = { ':status': status, 'audit-id': auditId(id), ...headers }
      head['content-length'] = length
      stream.respond(head)
      writeAll(stream, chunks)
    },
    stream(status, headers) {
      if (!isGone()) stream.respond({ ':status': status, 'audit-id': auditId(id), ...headers })
      return {
        write: (chunk) => write(stream, chunk),
        drained: () => drained(stream),
        end: () => {
          if (!stream.destroyed) stream.end()
        },
        onClose: (fn) => {
          if (stream.destroyed || stream.rstCode !== constants.NGHTTP2_NO_ERROR) fn()
          else stream.once('close', fn)
        },
      }
    },
  }
}

/** Returns the responder for an HTTP/1.1 request. */
export function httpOneResponder(message: IncomingMessage, response: ServerResponse): Responder {
  const id = message.headers['audit-id']
  return {
    respond(status, headers, chunks) {
      if (response.headersSent || response.destroyed) return
      const length = sizeOf(chunks)
      // Close the connection, because an unread body could be parsed as the next request.
      const unread = message.method !== 'GET' && !message.complete
      response.writeHead(status, {
        'audit-id': auditId(id),
        ...plain(headers),
        'content-length': length,
        ...(unread ? { connection: 'close' } : {}),
      })
      if (message.method === 'HEAD') response.end()
      else writeAll(response, chunks)
    },
    stream(status, headers): ByteSink {
      if (!response.headersSent) response.writeHead(status, { 'audit-id': auditId(id), ...plain(headers) })
      response.flushHeaders()
      return {
        write: (chunk) => write(response, chunk),
        drained: () => drained(response),
        end: () => {
          if (!response.destroyed) response.end()
        },
        onClose: (fn) => {
          if (response.destroyed) fn()
          else response.once('close', fn)
        },
      }
    },
  }
}

/**
 * Returns the responder for an upgrade request. The handler can take over the connection or respond normally. If `webSockets` is set, a
 * streaming response is sent over WebSocket.
 */
export function upgradeResponder(connection: UpgradeConnection, response: ServerResponse, webSockets?: typeof WebSocketServer): Responder {
  const { message, socket } = connection
  const answer = () => {
    if (response.socket) return httpOneResponder(message, response)
    response.shouldKeepAlive = false
    response.assignSocket(socket as Socket)
    response.once('finish', () => socket.end())
    return httpOneResponder(message, response)
  }
  return {
    respond: (status, headers, chunks) => answer().respond(status, headers, chunks),
    stream: (status, headers) =>
      (status === 200 && webSockets && messageSink(webSockets, connection, headers)) || answer().stream(status, headers),
    takeOver: () => connection,
  }
}

function plain(headers: Headers): Record<string, string | string[]> {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, typeof value === 'string' ? value : [...value]]))
}

/** Writes with backpressure, so that a large list is not held in memory twice. */
function writeAll(sink: Sink, chunks: readonly Uint8Array[]): void {
  let left = sizeOf(chunks)
  if (left === 0 || chunks.length === 1) return void sink.end(chunks[0])
  const buffer = borrowBuffer(left)
  const pieces = piecesIn(buffer, chunks)
  const next = (error?: Error | null): void => {
    // After a failed write, the buffer may still be in use.
    if (error || (left > 0 && sink.destroyed)) return
    if (left === 0) return returnBuffer(buffer)
    const piece = pieces.next().value as Uint8Array
    left -= piece.length
    sink.write(piece, next)
    if (left === 0) sink.end()
  }
  next()
}
