/** Tests connections for a local cluster whose API servers are processes of this machine. */
import type { Clock } from '../../base/clock.js'
import { dialer } from '../../client/https/dial.js'
import type { ConnectionFailure } from './host.js'
import { unreadable } from './view.js'

const failures: Readonly<Record<string, ConnectionFailure>> = { ECONNREFUSED: 'fails', ETIMEDOUT: 'times out' }

/** Throws HostUnreadable for other hosts, because a local cluster can be a copy whose URLs belong to a real one. */
export async function testLoopback(origin: string, clock: Clock): Promise<ConnectionFailure | undefined> {
  const url = new URL(origin)
  if (!/^(?:127(?:\.\d+){3}|\[::1\]|localhost)$/.test(url.hostname)) throw unreadable('URLs outside this machine are not tested')
  try {
    const socket = await dialer({ url, tls: { insecureSkipVerify: true }, clock })(['http/1.1'])
    socket.destroy()
    return undefined
  } catch (error) {
    return failures[(error as NodeJS.ErrnoException).code ?? '']
  }
}
