/** Chooses the ports of servers that tests start. */
import { randomInt } from 'node:crypto'
import { connect } from 'node:net'

/** This range is below the port blocks of local clusters, the NodePorts, and the ephemeral ports that outgoing connections take. */
const [from, to] = [12_000, 20_000]

/** A test may not listen on its port yet, or may have stopped its server for a while. */
const chosen = new Set<number>()

/** Returns distinct unused ports. */
export function freePorts(count: number): Promise<number[]> {
  return Promise.all(Array.from({ length: count }, freePort))
}

/** Returns an unused port that no earlier call has returned. */
export async function freePort(): Promise<number> {
  while (chosen.size < to - from) {
    const port = randomInt(from, to)
    if (chosen.has(port)) continue
    chosen.add(port)
    if (await isRefused(port)) return port
  }
  throw new Error(`the tests have used every port from ${from} to ${to - 1}`)
}

/**
 * Listening is no safe test. If another thread starts a process meanwhile, the child has a copy of the socket until it executes its
 * program, and so the port stays in use after the socket is closed.
 */
function isRefused(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1')
    socket.once('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED'))
    socket.once('connect', () => {
      socket.destroy()
      resolve(false)
    })
  })
}
