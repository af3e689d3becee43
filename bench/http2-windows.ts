import { type ClientHttp2Session, connect, type SecureClientSessionOptions } from 'node:http2'

const streamWindowBytes = 4 * 2 ** 20
const connectionWindowBytes = 2 ** 30

/**
 * Opens a session with client-go's flow control windows. With the 64 KiB that Node.js uses by default, a list needs a round trip for every
 * few objects, and delays all other responses on its connection.
 */
export function connectWithClientGoWindows(url: string, options: SecureClientSessionOptions): ClientHttp2Session {
  // The window must be in the first SETTINGS frame. A Go server can acknowledge two frames as one, and Node.js then enforces the first.
  const session = connect(url, { ...options, settings: { initialWindowSize: streamWindowBytes } })
  return session.once('connect', () => session.setLocalWindowSize(connectionWindowBytes))
}
