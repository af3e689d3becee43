import type { ClientHttp2Session } from 'node:http2'

const streamWindowBytes = 4 * 2 ** 20
const connectionWindowBytes = 2 ** 30

/**
 * Gives a new session client-go's flow control windows. With the 64 KiB that Node.js uses by default, a list needs a round trip for every
 * few objects, and delays all other responses on its connection.
 */
export function withClientGoWindows(session: ClientHttp2Session): ClientHttp2Session {
  session.settings({ initialWindowSize: streamWindowBytes })
  return session.once('connect', () => session.setLocalWindowSize(connectionWindowBytes))
}
