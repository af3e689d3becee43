/**
 * Checks an API server with an anonymous GET /readyz over a persistent TLS connection. It runs every second for the life of the cluster, so
 * it writes a fixed request and parses as little of the response as possible.
 */
import { connect, type TLSSocket } from 'node:tls'
import { joinHostPort } from '../base/host-port.js'
import { checkServerName } from '../base/node/server-identity.js'
import { partialChainTrust } from '../base/node/trust.js'
import type { Backend, BackendHealth } from './balancer.js'

export type ReadyzCheck = (backend: Backend, signal: AbortSignal) => Promise<BackendHealth>

/**
 * Returns a check that rejects if the server does not respond before the signal aborts. With `keepUntil`, connections are reused until that
 * signal aborts and closes them. Otherwise, each check opens its own connection.
 */
export function readyzCheck(ca: string | Buffer, { keepUntil }: { keepUntil?: AbortSignal } = {}): ReadyzCheck {
  const open = new Set<TLSSocket>()
  const kept = new Map<string, TLSSocket>()
  keepUntil?.addEventListener('abort', () => {
    for (const socket of open) socket.destroy()
  })
  return async ({ host, port }, signal) => {
    keepUntil?.throwIfAborted()
    const address = joinHostPort(host, port)
    const before = kept.get(address)
    kept.delete(address)
    const socket =
      before && !before.destroyed
        ? before
        : connect({
            host,
            port,
            ca,
            ...partialChainTrust,
            servername: '',
            checkServerIdentity: checkServerName,
            ALPNProtocols: ['http/1.1'],
          })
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

const lengthPattern = /\r\ncontent-length: *(\d+)\r\n/i

async function ask(socket: TLSSocket, address: string, signal: AbortSignal): Promise<BackendHealth> {
  socket.write(`GET /readyz HTTP/1.1\r\nHost: ${address}\r\nUser-Agent: quorate-lb\r\n\r\n`)
  let text = ''
  return untilEvent(socket, signal, 'data', (chunk: Buffer) => {
    text += chunk.toString('latin1')
    const headEnd = text.indexOf('\r\n\r\n')
    if (headEnd < 0) return undefined
    const length = lengthPattern.exec(text.slice(0, headEnd + 2))?.[1]
    // Without a Content-Length, the end of the response is unknown, so the connection cannot be reused.
    if (length === undefined) socket.destroy()
    else if (text.length < headEnd + 4 + Number(length)) return undefined
    if (text.startsWith('HTTP/1.1 200 ')) return 'ready'
    // The API server's "shutdown" check fails during a graceful shutdown.
    return text.includes('[-]shutdown failed') ? 'leaving' : 'failing'
  })
}

/** Resolves with the first defined result of `take`. Rejects if the socket closes or the signal aborts. */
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
