/**
 * The health check of an API server: HTTPS GET /readyz over a connection that is kept, as seen with the cluster's CA alone. It runs every
 * second for as long as the cluster does, so it is written to cost little: one request text, and of a good answer only the status is read.
 */
import { connect, type TLSSocket } from 'node:tls'
import { trustingEach } from '../base/node/trust.js'
import type { Backend, BackendHealth } from './balancer.js'

export type ReadyzCheck = (backend: Backend, signal: AbortSignal) => Promise<BackendHealth>

/**
 * Throws nothing by itself; the promise rejects when the server cannot be reached within the signal. `keepUntil`: connections are kept for
 * the next check until it is aborted, which closes them, so that nothing of the checks outlives whoever asked for them. Without it each
 * check has a connection of its own.
 */
export function readyzCheck(ca: string | Buffer, { keepUntil }: { keepUntil?: AbortSignal } = {}): ReadyzCheck {
  const open = new Set<TLSSocket>()
  const kept = new Map<string, TLSSocket>()
  keepUntil?.addEventListener('abort', () => {
    for (const socket of open) socket.destroy()
  })
  return async ({ host, port }, signal) => {
    keepUntil?.throwIfAborted()
    const address = `${host}:${port}`
    const before = kept.get(address)
    kept.delete(address)
    const socket =
      before && !before.destroyed ? before : connect({ host, port, ca, ...trustingEach, servername: '', ALPNProtocols: ['http/1.1'] })
    if (socket !== before) {
      open.add(socket)
      socket.once('close', () => open.delete(socket))
      await opened(socket, signal)
    }
    try {
      const health = await ask(socket, address, signal)
      if (keepUntil) kept.set(address, socket)
      else socket.destroy()
      return health
    } catch (error) {
      socket.destroy()
      throw error
    }
  }
}

function opened(socket: TLSSocket, signal: AbortSignal): Promise<TLSSocket> {
  socket.setNoDelay(true)
  // An error without a listener would end the process.
  socket.on('error', () => undefined)
  return untilEvent(socket, signal, 'secureConnect', () => socket).catch((error: unknown) => {
    socket.destroy()
    throw error
  })
}

/** Whether one of them at least says that it serves. */
export async function isAnyReady(servers: readonly Backend[], check: ReadyzCheck, timeoutMs: number): Promise<boolean> {
  const answers = await Promise.allSettled(servers.map((server) => check(server, AbortSignal.timeout(timeoutMs))))
  return answers.some((answer) => answer.status === 'fulfilled' && answer.value === 'ready')
}

const lengthPattern = /\r\ncontent-length: *(\d+)\r\n/i

async function ask(socket: TLSSocket, address: string, signal: AbortSignal): Promise<BackendHealth> {
  socket.write(`GET /readyz HTTP/1.1\r\nHost: ${address}\r\nUser-Agent: quorate-lb\r\n\r\n`)
  let text = ''
  return untilEvent(socket, signal, 'data', (chunk: Buffer) => {
    text += chunk.toString('latin1')
    const headEnd = text.indexOf('\r\n\r\n')
    if (headEnd < 0) return undefined
    const length = lengthPattern.exec(text.slice(0, headEnd + 2))?.[1]
    // Without a length the end of the answer is not known: the connection is not used again.
    if (length === undefined) socket.destroy()
    else if (text.length < headEnd + 4 + Number(length)) return undefined
    if (text.startsWith('HTTP/1.1 200 ')) return 'ready'
    // The check by this name is the API server's word for it.
    return text.includes('[-]shutdown failed') ? 'leaving' : 'failing'
  })
}

/** Resolves with what `take` makes of an event, once that is something; rejects with the end of the socket or of the signal. */
function untilEvent<A extends unknown[], T>(
  socket: TLSSocket,
  signal: AbortSignal,
  event: string,
  take: (...values: A) => T | undefined,
): Promise<T> {
  return new Promise((resolve, reject) => {
    const onEvent = (...values: A) => {
      const taken = take(...values)
      if (taken !== undefined) finish(() => resolve(taken))
    }
    const onError = (error: Error) => finish(() => reject(error))
    const onClose = () => finish(() => reject(new Error('the connection was closed')))
    const onAbort = () => finish(() => reject(new Error('the health check timed out')))
    const finish = (end: () => void) => {
      socket.off(event, onEvent).off('error', onError).off('close', onClose)
      signal.removeEventListener('abort', onAbort)
      end()
    }
    socket.on(event, onEvent).on('error', onError).on('close', onClose)
    signal.addEventListener('abort', onAbort)
  })
}
