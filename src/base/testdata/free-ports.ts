import { randomInt } from 'node:crypto'
import { createServer, type Server } from 'node:net'

/** This range is below Linux's ephemeral ports (32768 and up), which an outgoing connection could take before the test listens. */
const [from, to] = [20_000, 32_000]

/** Returns unused ports. Each is held until all are found, so that they are distinct. */
export async function freePorts(count: number): Promise<number[]> {
  const held = await Promise.all(Array.from({ length: count }, hold))
  await Promise.all(held.map(({ server }) => new Promise((resolve) => server.close(resolve))))
  return held.map(({ port }) => port)
}

export async function freePort(): Promise<number> {
  const [port] = await freePorts(1)
  return port as number
}

async function hold(): Promise<{ server: Server; port: number }> {
  for (;;) {
    const port = randomInt(from, to)
    const server = createServer()
    const isFree = await new Promise<boolean>((resolve) => {
      server.once('error', () => resolve(false))
      server.listen(port, () => resolve(true))
    })
    if (isFree) return { server, port }
  }
}
