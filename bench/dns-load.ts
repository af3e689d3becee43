/** Sends typical pod queries over UDP. It runs in its own process, so that the server's event loop does not delay the measurements. */
import { createSocket, type Socket } from 'node:dgram'
import { seededRandom } from '../src/base/random.js'
import { types } from '../src/dns/wire/constants.js'
import { internalQuery } from '../src/dns/wire/reader.js'
import { MessageWriter } from '../src/dns/wire/writer.js'
import { services } from './dns-server.js'
import { clock } from './processes.js'

export interface Load {
  readonly port: number
  /** The number of queries in flight. Set either this or `rate`, in queries per second. */
  readonly window?: number
  readonly rate?: number
  readonly seconds: number
}

export interface Measured {
  readonly perSecond: number
  readonly p50: number
  readonly p99: number
  readonly lost: number
}

const socketsCount = 4

/** Picks from a mix of A, AAAA and SRV queries for Services, pod names, search path expansions and an external name. */
function queryOf(random: { next(): number }): { name: string; type: number } {
  const service = Math.floor(random.next() * services)
  const kind = random.next()
  if (kind < 0.5) return { name: `svc-${service}.default.svc.cluster.local.`, type: types.A }
  if (kind < 0.6) return { name: `svc-${service}.default.svc.cluster.local.`, type: types.AAAA }
  if (kind < 0.63) return { name: `_http._tcp.svc-${service}.default.svc.cluster.local.`, type: types.SRV }
  if (kind < 0.65) return { name: `10-1-${service >> 8}-${service & 255}.default.pod.cluster.local.`, type: types.A }
  if (kind < 0.85) return { name: `www-${service}.example.com.default.svc.cluster.local.`, type: types.A }
  return { name: 'www.example.com.', type: types.A }
}

function packets(): Buffer[] {
  const writer = new MessageWriter(seededRandom(1))
  const random = seededRandom(2)
  return Array.from({ length: 50_000 }, (_, id) => {
    const { name, type } = queryOf(random)
    return writer.query(id, internalQuery(name, type))
  })
}

/** Measures throughput and latency. Latency counts from when a query was due, so that it includes any delay in sending. */
async function load(queries: readonly Buffer[], { port, window = 0, rate = 0, seconds }: Load): Promise<Measured> {
  const dueAtMs = new Float64Array(65_536)
  const latencies: number[] = []
  const sockets = await Promise.all(Array.from({ length: socketsCount }, () => connected(port)))
  let sent = 0
  const send = (due: number) => {
    const id = sent % queries.length
    dueAtMs[id] = due
    sockets[sent % sockets.length]?.send(queries[id] as Buffer)
    sent++
  }
  const startedAtMs = performance.now()
  const endsAtMs = startedAtMs + seconds * 1000
  for (const socket of sockets)
    socket.on('message', (bytes) => {
      const nowMs = performance.now()
      latencies.push(nowMs - (dueAtMs[bytes.readUInt16BE(0)] as number))
      if (window > 0 && nowMs < endsAtMs) send(nowMs)
    })
  for (let at = 0; at < window; at++) send(performance.now())
  while (performance.now() < endsAtMs) {
    await clock.sleep(1)
    if (rate > 0) while (startedAtMs + (sent / rate) * 1000 < performance.now()) send(startedAtMs + (sent / rate) * 1000)
    // A lost packet must not shrink the window permanently.
    if (window > 0 && sent - latencies.length < window / 2) send(performance.now())
  }
  const elapsedMs = performance.now() - startedAtMs
  await clock.sleep(200)
  for (const socket of sockets) socket.close()
  const sorted = Float64Array.from(latencies).sort()
  const at = (share: number) => sorted[Math.floor(sorted.length * share)] ?? Number.NaN
  return { perSecond: latencies.length / (elapsedMs / 1000), p50: at(0.5), p99: at(0.99), lost: sent - latencies.length }
}

async function connected(port: number): Promise<Socket> {
  const socket = createSocket({ type: 'udp4', recvBufferSize: 2 ** 21 })
  await new Promise<void>((resolve) => socket.connect(port, '127.0.0.1', () => resolve()))
  return socket
}

/** Runs each load that the parent process requests. */
export function loads(): void {
  const queries = packets()
  process.on('message', (message) => {
    if (message === 'end') process.exit(0)
    void load(queries, message as Load).then((measured) => process.send?.(measured))
  })
  process.send?.('ready')
}
