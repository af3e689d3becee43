/** The kubelet API for container logs. Each container has written a line of about 150 bytes every second since it started. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { createCa } from '../../src/pki/certificates.js'
import type { App } from './apps.js'

/** The time at which all containers started. */
export const startedAtMs = Date.now() - 3_600_000
const failingSinceMs = Date.now() - 60_000

export interface LogServer {
  readonly port: number
  /** The applications whose logs have been read. The caller may clear it. */
  readonly read: Set<App>
  close(): void
}

export async function serveLogs(apps: readonly App[]): Promise<LogServer> {
  const read = new Set<App>()
  const server = createServer(await createCa('kubelet', { nowMs: Date.now() }), (request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'https://kubelet')
    const [, route, , , container] = pathname.split('/')
    const app = apps.find(({ name }) => name === container)
    if (route !== 'containerLogs' || !app) return void response.writeHead(404).end()
    read.add(app)
    response.end(logOf(app, searchParams))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return { port: (server.address() as AddressInfo).port, read, close: () => server.close().closeAllConnections() }
}

function logOf(app: App, query: URLSearchParams): string {
  const limit = (name: string): number => Number(query.get(name) ?? Number.POSITIVE_INFINITY)
  const now = Math.floor(Date.now() / 1000)
  const sinceMs = Math.max(startedAtMs, Date.parse(query.get('sinceTime') ?? '') || 0)
  const first = Math.max(Math.ceil(sinceMs / 1000), now - limit('sinceSeconds'), now - limit('tailLines') + 1)
  const bytesMax = limit('limitBytes')
  let log = ''
  for (let second = first; second <= now && log.length < bytesMax; second++) {
    const time = new Date(second * 1000).toISOString()
    if (query.get('timestamps') === 'true') log += time.replace('Z', '000000Z ')
    log += `${time} ${messageAt(app, second)}\n`
  }
  return log.slice(0, bytesMax)
}

function messageAt({ name, fault }: App, second: number): string {
  if (fault?.logLine && second * 1000 >= failingSinceMs) return fault.logLine
  const trace = createHash('md5').update(`${name}${second}`).digest('hex')
  const number = Number.parseInt(trace.slice(0, 5), 16)
  const [level, status] = number % 50 === 0 ? ['WARN', 404] : ['INFO', 200]
  return `${level} GET /api/v2/items/${number} status=${status} duration=${number % 90}ms bytes=${number % 9000} client=10.128.3.${number % 250} trace=${trace}`
}
