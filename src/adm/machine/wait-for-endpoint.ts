/** Waits for the cluster's endpoint. A virtual IP follows its API server by a moment, and a connection that opens too early can hang. */
import { once } from 'node:events'
import { connect } from 'node:net'
import type { Clock } from '../../base/clock.js'
import { pollUntil } from '../../base/poll.js'
import { scaled } from '../../base/timeout-scale.js'

const waitMs = 5_000
const attemptMs = 250

/** Returns whether the server accepted a connection in time. */
export function waitForEndpoint(server: string, clock: Clock): Promise<boolean> {
  const { hostname, port } = new URL(server)
  return pollUntil({ clock, timeoutMs: waitMs, intervalMs: 100 }, () => {
    const socket = connect({ host: hostname.replaceAll(/[[\]]/g, ''), port: Number(port || 443) })
    // An error after the attempt has ended must not end the command.
    socket.on('error', () => undefined)
    return once(socket, 'connect', { signal: AbortSignal.timeout(scaled(attemptMs)) })
      .then(
        () => true,
        () => false,
      )
      .finally(() => socket.destroy())
  })
}
