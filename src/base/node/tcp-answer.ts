import { connect } from 'node:net'
import type { Clock } from '../clock.js'

/**
 * Returns whether a host is reachable. Its kernel accepts or refuses a connection however busy its programs are, so a timeout means that
 * the host or the network is down. `timeoutMs` should exceed the one-second retransmission delay.
 */
export function answersTcp({ host, port }: { host: string; port: number }, timeoutMs: number, clock: Clock): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port })
    const finish = (isReachable: boolean) => {
      cancel()
      socket.destroy()
      resolve(isReachable)
    }
    // If this process was busy for that long, the response may have arrived already. Read it first.
    const cancel = clock.timer(timeoutMs, () => setImmediate(() => finish(false)))
    socket.once('connect', () => finish(true))
    socket.on('error', ({ code }: NodeJS.ErrnoException) => finish(code === 'ECONNREFUSED' || code === 'ECONNRESET'))
  })
}
