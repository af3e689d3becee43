/** The control socket of a node process. Each request and response is one line of JSON. Only the cluster's owner can connect. */
import { rmSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { messageOf, QuorateError } from '../errors.js'
import { isPipe } from '../local-socket.js'

export interface ControlRequest {
  readonly op: string
  readonly [argument: string]: unknown
}

export interface ControlServer {
  close(): Promise<void>
}

/** Limits the data that is buffered for a peer that sends no newline. */
const lineMax = 1_048_576

export type ControlHandler = (request: ControlRequest) => unknown

export async function serveControl(address: string, handle: ControlHandler): Promise<ControlServer> {
  // A killed process leaves its socket behind. The command that starts a node has checked that it is not running.
  if (!isPipe(address)) rmSync(address, { force: true })
  const open = new Set<Socket>()
  const server = createServer((socket) => {
    open.add(socket)
    socket.once('close', () => open.delete(socket))
    socket.on('error', () => socket.destroy())
    // A peer can disconnect in the middle of a line.
    serveLines(socket, handle).catch(() => socket.destroy())
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject)
    server.listen(address, resolve)
  })
  return {
    close: () =>
      new Promise((resolve) => {
        for (const socket of open) socket.destroy()
        server.close(() => resolve())
      }),
  }
}

async function serveLines(socket: Socket, handle: ControlHandler): Promise<void> {
  for await (const line of lines(socket)) {
    let answer: unknown
    try {
      answer = { ok: true, result: await handle(JSON.parse(line) as ControlRequest) }
    } catch (error) {
      answer = {
        ok: false,
        error: { code: error instanceof QuorateError ? error.code : 'Internal', message: messageOf(error) },
      }
    }
    socket.write(`${JSON.stringify(answer)}\n`)
  }
}

/** Sends a request and returns the response. Throws QuorateError Unreachable if nothing listens, or the error that the node returned. */
export async function sendControlRequest<T>(address: string, request: ControlRequest, timeoutMs: number): Promise<T> {
  const socket = connect(address)
  socket.setTimeout(timeoutMs, () => socket.destroy(new Error(`timed out after ${timeoutMs} ms`)))
  try {
    socket.write(`${JSON.stringify(request)}\n`)
    for await (const line of lines(socket)) {
      const answer = JSON.parse(line) as { ok: true; result: T } | { ok: false; error: { code: string; message: string } }
      if (answer.ok) return answer.result
      throw new QuorateError(answer.error.code, answer.error.message)
    }
    throw new Error('the connection was closed')
  } catch (error) {
    if (error instanceof QuorateError) throw error
    throw new QuorateError('Unreachable', `the node's process is not responding: ${messageOf(error)}`, { cause: error })
  } finally {
    socket.destroy()
  }
}

async function* lines(socket: Socket): AsyncGenerator<string> {
  let rest = ''
  socket.setEncoding('utf8')
  for await (const chunk of socket as AsyncIterable<string>) {
    rest += chunk
    const parts = rest.split('\n')
    rest = parts.pop() as string
    yield* parts
    if (rest.length > lineMax) throw new Error('the control message is too long')
  }
}
