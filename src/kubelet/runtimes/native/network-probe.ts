/**
 * Runs HTTP and TCP probes. Readiness probes of an in-process server skip the network, because they run every second. Its liveness probe
 * still checks that it is reachable.
 */
import { type AgentOptions, Agent as HttpAgent, request as httpRequest } from 'node:http'
import { connect as connectHttp2 } from 'node:http2'
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https'
import { connect } from 'node:net'
import { joinHostPort } from '../../../base/host-port.js'
import { dialText } from '../../../base/node/dial-text.js'
import type { Container, HTTPGetAction } from '../../../api/types/core-v1.js'
import { findPort, portNotFound } from '../../pods/containers.js'
import { type ProbeTarget, ProbeUnavailableError } from '../../probes/prober.js'
import { kubernetesMinor } from '../../../api/version.js'

export interface NetworkProbe {
  /** Resolves on success, with a warning if there is one. */
  probe(target: ProbeTarget): Promise<string | void>
  close(): void
}

export interface NetworkProbeOptions {
  /** Maps a host to the one to dial. */
  readonly route?: ((host: string) => string) | undefined
  /** Returns the health check of the in-process server at an address, if there is one. */
  readonly hosted?: ((address: string) => ((path: string) => Promise<number>) | undefined) | undefined
}

type Scheme = 'HTTP' | 'HTTPS'
type Agents = Readonly<Record<Scheme, HttpAgent | HttpsAgent>>
const defaultPorts = { HTTP: 80, HTTPS: 443 }

/** Exec and gRPC probes always pass here. */
export function networkProbe({ route = (host) => host, hosted }: NetworkProbeOptions = {}): NetworkProbe {
  // As upstream, a workload gets a new connection for each probe, because an open one would hide a server that has stopped listening.
  const workloadAgents = createAgents({ keepAlive: false })
  // A TLS handshake every second would be a large part of an idle control plane's work.
  const componentAgents = createAgents({ keepAlive: true, maxSockets: 2 })
  return {
    async probe({ kind, probe, container, podIp, timeoutMs, isComponent }) {
      const { httpGet, tcpSocket } = probe
      if (httpGet) {
        const scheme = httpGet.scheme === 'HTTPS' ? 'HTTPS' : 'HTTP'
        const target = { host: route(httpGet.host || podIp), port: portOf(httpGet.port, container) }
        const here = kind === 'Readiness' ? hosted?.(joinHostPort(target.host, target.port)) : undefined
        if (here) return checkStatusCode(await inTime(here(httpGet.path ?? '/'), timeoutMs))
        const agents = isComponent ? componentAgents : workloadAgents
        const headers = headersOf(httpGet)
        const send: Send = (place, signal) =>
          httpGet.protocol === 'HTTP2' && place.scheme === 'HTTP' ? getWithH2c(place, headers, signal) : get(place, headers, agents, signal)
        return runHttpProbe({ scheme, ...target, path: httpGet.path ?? '/' }, send, timeoutMs)
      }
      if (tcpSocket) await runTcpProbe(route(tcpSocket.host || podIp), portOf(tcpSocket.port, container), timeoutMs)
    },
    close() {
      for (const agent of [...Object.values(workloadAgents), ...Object.values(componentAgents)]) agent.destroy()
    },
  }
}

/** As upstream, probes do not verify certificates. */
function createAgents(options: AgentOptions): Agents {
  return { HTTP: new HttpAgent(options), HTTPS: new HttpsAgent({ ...options, rejectUnauthorized: false }) }
}

/** As upstream, an unknown name leaves the probe's result unchanged, so it neither restarts the container nor makes it ready. */
function portOf(port: number | string, container: Container): number {
  const number = findPort(container, port)
  if (number === undefined) throw new ProbeUnavailableError(portNotFound(port))
  return number
}

function headersOf({ httpHeaders = [] }: HTTPGetAction): Record<string, string> {
  const own = Object.fromEntries(httpHeaders.map(({ name, value }) => [name, value]))
  return { 'user-agent': `kube-probe/1.${kubernetesMinor}`, accept: '*/*', ...own }
}

const timeoutMessage = 'context deadline exceeded (Client.Timeout exceeded while awaiting headers)'

function inTime<T>(promise: Promise<T>, timeoutMs: number): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error(timeoutMessage)), timeoutMs)
    promise.then(resolve, reject).finally(() => clearTimeout(timer))
  })
}

function checkStatusCode(statusCode: number): void {
  if (statusCode < 200 || statusCode >= 400) throw new Error(`HTTP probe failed with statuscode: ${statusCode}`)
}

interface HttpTarget {
  readonly scheme: Scheme
  readonly host: string
  readonly port: number
  readonly path: string
}

type Send = (place: HttpTarget, signal: AbortSignal) => Promise<HttpResponse>

const redirections: ReadonlySet<number> = new Set([301, 302, 303, 307, 308])
const redirectsMax = 10

/** Runs an HTTP probe and follows redirects on the same host. A redirect to another host is a success with a warning. */
async function runHttpProbe(first: HttpTarget, send: Send, timeoutMs: number): Promise<string | void> {
  const signal = AbortSignal.timeout(timeoutMs)
  let place = first
  for (let redirects = 0; redirects < redirectsMax; redirects++) {
    const { status, location, body } = await send(place, signal)
    const next = location !== undefined && redirections.has(status) ? new URL(location, urlOf(place)) : undefined
    if (!next || next.hostname !== new URL(urlOf(first)).hostname) {
      checkStatusCode(status)
      return status < 300 ? undefined : `Probe terminated redirects, Response body: ${body}`
    }
    const scheme = next.protocol === 'https:' ? 'HTTPS' : 'HTTP'
    place = { scheme, host: first.host, port: Number(next.port || defaultPorts[scheme]), path: next.pathname + next.search }
  }
  throw new Error(`Get "${place.path}": stopped after ${redirectsMax} redirects`)
}

function urlOf({ scheme, host, port, path }: HttpTarget): string {
  return `${scheme.toLowerCase()}://${joinHostPort(host, port)}${path}`
}

interface HttpResponse {
  readonly status: number
  readonly location: string | undefined
  readonly body: string
}

function get(place: HttpTarget, headers: Readonly<Record<string, string>>, agents: Agents, signal: AbortSignal): Promise<HttpResponse> {
  const { scheme, host, port, path } = place
  return new Promise((resolve, reject) => {
    const send = scheme === 'HTTPS' ? httpsRequest : httpRequest
    const sent = send({ host, port, path, agent: agents[scheme], headers, signal }, (response) => {
      const { statusCode: status = 0, headers: answered } = response
      const answer = (body: string) => resolve({ status, location: answered.location, body })
      // The body does not affect the result. It is read only for the redirect warning.
      response.on('error', () => answer(''))
      if (status >= 300 && status < 400) void firstOf(response).then(answer, () => answer(''))
      else {
        response.resume()
        answer('')
      }
    })
    sent.once('error', (error: NodeJS.ErrnoException) => {
      // A server can close an idle connection just as the request is sent, which says nothing about its health.
      if (sent.reusedSocket && error.code === 'ECONNRESET') resolve(get(place, headers, agents, signal))
      else reject(requestError(place, error, signal))
    })
    sent.end()
  })
}

function requestError(place: HttpTarget, error: Error, signal: AbortSignal): Error {
  return new Error(`Get "${urlOf(place)}": ${signal.aborted ? timeoutMessage : dialText(error, place)}`)
}

/** HTTP/2 forbids these headers. `host` becomes `:authority`. */
const http1Headers = /^(host|connection|keep-alive|proxy-connection|transfer-encoding|upgrade)$/i

/** Sends a request over HTTP/2 without TLS and without an upgrade, on a connection of its own. */
async function getWithH2c(place: HttpTarget, headers: Readonly<Record<string, string>>, signal: AbortSignal): Promise<HttpResponse> {
  const { host, port, path } = place
  const named = Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]))
  const allowed = Object.fromEntries(Object.entries(named).filter(([name]) => !http1Headers.test(name)))
  const address = joinHostPort(host, port)
  // A session that is still connecting does not close its socket.
  const socket = connect({ host, port })
  const session = connectHttp2(`http://${address}`, { createConnection: () => socket })
  try {
    return await new Promise((resolve, reject) => {
      const fail = (error: Error): void => reject(requestError(place, error, signal))
      session.on('error', fail)
      const stream = session.request({ ...allowed, ':authority': named.host ?? address, ':path': path }, { signal })
      stream.on('error', (error: Error) => fail(error.cause instanceof Error ? error.cause : error))
      const onClose = (): void => fail(new Error('unexpected EOF'))
      stream.once('close', onClose)
      stream.once('response', ({ ':status': status = 0, location }) => {
        const answer = (body: string): void => resolve({ status, location, body })
        if (status < 300 || status >= 400) return answer('')
        stream.off('close', onClose)
        void firstOf(stream).then(answer, () => answer(''))
      })
    })
  } finally {
    session.destroy()
    socket.destroy()
  }
}

const bodyBytesMax = 10 * 1024

async function firstOf(body: AsyncIterable<Buffer>): Promise<string> {
  const parts: Buffer[] = []
  let size = 0
  for await (const part of body) {
    parts.push(part)
    if ((size += part.length) >= bodyBytesMax) break
  }
  return Buffer.concat(parts).subarray(0, bodyBytesMax).toString('utf8')
}

function runTcpProbe(host: string, port: number, timeoutMs: number): Promise<void> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host, port, timeout: timeoutMs })
    const end = (error?: Error) => {
      socket.destroy()
      if (error) reject(error)
      else resolve()
    }
    socket.once('connect', () => end())
    socket.once('timeout', () => end(new Error(`dial tcp ${joinHostPort(host, port)}: i/o timeout`)))
    socket.once('error', (error) => end(new Error(dialText(error, { host, port }))))
  })
}
