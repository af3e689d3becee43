/**
 * Multiplexes byte streams over one WebSocket. Each message starts with its channel number. `channel.k8s.io`, the default, sends binary
 * data, and `base64.channel.k8s.io` sends text. The `v4.` and `v5.` variants report the result as a Status.
 */
import type { Duplex } from 'node:stream'
import type { WebSocket } from 'ws'
import { drained, pauser, type Wait } from '../../base/node/backpressure.js'
import type { ServerReply } from './request.js'

const protocols = ['v5.channel.k8s.io', 'v4.channel.k8s.io', 'v4.base64.channel.k8s.io', 'channel.k8s.io', 'base64.channel.k8s.io']
/** Limits the size of one message. */
export const messageBytesMax = 1_048_576
const digitZero = 0x30

export const channel = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, close: 255 } as const

/** The channels of one connection, over any transport. */
export type Channels = Pick<ChannelSocket, 'takesStatus' | 'onMessage' | 'onClose' | 'send' | 'close'>

/**
 * Passes messages to `take` at its pace. The pings of a paused client are not read, and kubectl gives up after a minute without a pong,
 * so the probe is an unsolicited pong.
 */
export function relayMessages(socket: WebSocket, take: (data: Buffer) => Wait): void {
  const pauseFor = pauser(socket, () => socket.pong())
  socket.on('message', (data: Buffer) => pauseFor(take(data)))
}

export class ChannelSocket {
  readonly #socket: WebSocket
  readonly #transport: Duplex
  readonly #isText: boolean
  /** Whether the client expects a Status on the error channel. Older protocols get plain text on failure and nothing on success. */
  readonly takesStatus: boolean

  constructor(socket: WebSocket, transport: Duplex) {
    this.#transport = transport
    this.#socket = socket
    this.#isText = socket.protocol.includes('base64.')
    this.takesStatus = /^v\d/.test(socket.protocol)
    socket.on('error', () => undefined)
  }

  onMessage(take: (channel: number, payload: Buffer) => Wait): void {
    relayMessages(this.#socket, (data) => {
      const [from] = data
      if (from === undefined) return
      if (this.#isText) return take(from - digitZero, Buffer.from(data.toString('latin1', 1), 'base64'))
      return take(from, data.subarray(1))
    })
  }

  onClose(listener: () => void): void {
    this.#socket.once('close', listener)
  }

  send(to: number, chunk: Uint8Array): Wait {
    if (this.#socket.readyState !== this.#socket.OPEN) return
    if (this.#isText) this.#socket.send(`${to}${Buffer.from(chunk).toString('base64')}`)
    else this.#socket.send(Buffer.concat([Buffer.from([to]), chunk]))
    return drained(this.#transport)
  }

  close(): void {
    this.#socket.close(1000)
  }
}

/** Upgrades the connection to a WebSocket. Responds with 400 and returns undefined if the upgrade is missing or unsupported. */
export async function acceptChannels(reply: ServerReply): Promise<ChannelSocket | undefined> {
  if (!reply.takeOver) {
    reply.respond(400, { 'content-type': 'text/plain; charset=utf-8' }, [Buffer.from('Upgrade request required\n')])
    return undefined
  }
  const { WebSocketServer } = await import('ws')
  const { socket, head, message } = reply.takeOver()
  const offered = message.headers['sec-websocket-protocol']?.split(/\s*,\s*/)
  if (message.headers.upgrade?.toLowerCase() !== 'websocket' || offered?.every((one) => !protocols.includes(one))) {
    const why = `unable to upgrade: this kubelet requires a WebSocket connection with the subprotocol ${protocols.join(' or ')}\n`
    socket.end(
      `HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain\r\nContent-Length: ${Buffer.byteLength(why)}\r\nConnection: close\r\n\r\n${why}`,
    )
    return undefined
  }
  const server = new WebSocketServer({
    noServer: true,
    maxPayload: messageBytesMax,
    perMessageDeflate: false,
    handleProtocols: (asked) => [...asked].find((protocol) => protocols.includes(protocol)) ?? false,
  })
  return new Promise((resolve) =>
    server.handleUpgrade(message, socket, Buffer.from(head), (client) => resolve(new ChannelSocket(client, socket))),
  )
}
