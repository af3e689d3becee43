/** An HTTP/2 session that uses pings to detect a dead peer within a few seconds. It never reconnects. */
import type { OutgoingHttpHeaders } from 'node:http'
import { type ClientHttp2Stream, connect } from 'node:http2'
import type { Socket } from 'node:net'
import type { Cancel } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { keepAlive } from '../../base/node/http2-keep-alive.js'
import { ConnectionError, NotSent, type TransportRequest } from '../client.js'
import type { Route } from './dial.js'
import { readBody, readHead } from './exchange.js'
import { pathPrefix, type Session } from './session.js'

/** The flow control windows are large, so that a long list does not wait for a window update every 64 KiB. */
const streamWindowBytes = 2 ** 20
const fastLink = { pings: { pingEveryMs: 2_000, pingTimeoutMs: 3_000 }, sessionWindowBytes: 16 * 2 ** 20 }
/**
 * The session's window bounds the data that can queue up in front of a slow link, where it delays other connections too. This one is a
 * second at 8 Mbit/s, and allows up to 80 Mbit/s at a round trip of 100 ms.
 */
const slowLink = { pings: { pingEveryMs: 2_000, pingTimeoutMs: 10_000, acceptsAnyData: true }, sessionWindowBytes: 2 ** 20 }

/** `socket` has negotiated HTTP/2. `onEnd` is called once no new request may be sent. Rejects with a ConnectionError. */
export function openHttp2Session(socket: Socket, { url, clock, mayBeSlow }: Route, onEnd: () => void): Promise<Session> {
  const { pings, sessionWindowBytes } = mayBeSlow ? slowLink : fastLink
  const http2 = connect(url.origin, {
    createConnection: () => socket,
    settings: { initialWindowSize: streamWindowBytes, enablePush: false },
  })
  const prefix = pathPrefix(url)
  const { host } = url
  let cause = 'the connection was closed'
  const connection = { cause: () => cause }
  const open = ({ method, path, body }: TransportRequest, headers: OutgoingHttpHeaders): ClientHttp2Stream => {
    headers[':method'] = method
    headers[':path'] = prefix + path
    headers[':authority'] = host
    try {
      return http2.request(headers, { endStream: body === undefined })
    } catch (error) {
      // The session has closed, or has begun to, since it was handed out.
      throw new NotSent(messageOf(error))
    }
  }
  const session: Session = {
    request: (request, headers) => readBody(open(request, headers), connection, request, clock),
    stream: (request, headers) => readHead(open(request, headers), connection, request, clock),
    isOpen: () => !http2.destroyed && !http2.closed,
    recover: () => false,
    close: () => http2.close(),
    // Node's HTTP/2 does not survive being destroyed from within its own callbacks.
    destroy: () => void setImmediate(() => http2.destroy()),
  }
  return new Promise((resolve, reject) => {
    let cancelPing: Cancel = () => undefined
    http2.once('connect', () => {
      if (http2.destroyed) return
      http2.setLocalWindowSize(sessionWindowBytes)
      cancelPing = keepAlive(http2, clock, pings)
      resolve(session)
    })
    http2.on('error', (error) => {
      cause = error.message
    })
    // A server that shuts down finishes the requests it has accepted. New requests need a new session.
    http2.once('goaway', onEnd)
    http2.once('close', () => {
      cancelPing()
      onEnd()
      reject(new ConnectionError(cause))
    })
  })
}
