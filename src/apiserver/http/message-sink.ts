/**
 * Streams a response over WebSocket, for clients such as browsers. Each watch event is a text message. Logs are binary or base64, depending
 * on the subprotocol. Messages from the client are ignored.
 */
import type { WebSocket, WebSocketServer } from 'ws'
import { webSocketTokenPrefix } from '../authn/token-authenticator.js'
import type { ByteSink, Headers } from '../handler.js'
import { aheadBytesMax, drained } from './sink.js'
import type { UpgradeConnection } from './upgrade-connection.js'

const base64Protocol = 'base64.binary.k8s.io'
const logProtocols = ['binary.k8s.io', base64Protocol]
const newline = 0x0a

/** Returns undefined if no requested subprotocol is supported. The client then gets a plain HTTP response. */
export function messageSink(Server: typeof WebSocketServer, connection: UpgradeConnection, headers: Headers): ByteSink | undefined {
  const { socket, head, message } = connection
  const isWatch = headers['content-type'] === 'application/json'
  const asked = (message.headers['sec-websocket-protocol']?.split(/\s*,\s*/) ?? []).filter((one) => !one.startsWith(webSocketTokenPrefix))
  const protocol = isWatch ? asked[0] : asked.find((one) => logProtocols.includes(one))
  if (protocol === undefined && asked.length > 0) return undefined
  const server = new Server({ noServer: true, perMessageDeflate: false, handleProtocols: () => protocol ?? false })
  let client: WebSocket | undefined
  // `handleUpgrade` is synchronous. After an invalid handshake, `client` stays undefined.
  server.handleUpgrade(message, socket, Buffer.from(head), (opened) => (client = opened))
  client?.on('error', () => client?.terminate())
  const messages = isWatch ? lines : (chunk: Uint8Array) => [protocol === base64Protocol ? Buffer.from(chunk).toString('base64') : chunk]
  return {
    write(chunk) {
      if (!client || client.readyState !== client.OPEN) return true
      for (const each of messages(chunk)) client.send(each)
      return !socket.writableNeedDrain || socket.writableLength < aheadBytesMax
    },
    drained: () => drained(socket),
    end: () => client?.close(1000),
    onClose(fn) {
      if (client === undefined || socket.destroyed) fn()
      else client.once('close', fn)
    },
  }
}

/** Splits a chunk into events. Each ends with a newline, which compact JSON cannot otherwise contain. */
function lines(chunk: Uint8Array): string[] {
  const found: string[] = []
  for (let from = 0; from < chunk.length; ) {
    const end = chunk.indexOf(newline, from)
    const next = end < 0 ? chunk.length : end + 1
    found.push(Buffer.from(chunk.subarray(from, next)).toString())
    from = next
  }
  return found
}
