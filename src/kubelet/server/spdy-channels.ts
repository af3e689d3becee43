/**
 * Serves the channels of exec and attach as SPDY streams (remotecommand v4). Upstream's API server speaks SPDY to a kubelet, whatever its
 * own client speaks, unless both support the ExtendWebSocketsToKubelet feature.
 */
import { pauser, type Wait } from '../../base/node/backpressure.js'
import { SpdyConnection, type SpdyStream } from '../runtimes/cri/streaming/spdy.js'
import { type Channels, channel, messageBytesMax } from './channel-socket.js'
import type { ServerReply } from './request.js'

const protocol = 'v4.channel.k8s.io'

export type StreamType = Exclude<keyof typeof channel, 'close'>

/** Resolves when the client has opened all `expected` streams, or with undefined if it cannot or does not. */
export function acceptSpdyChannels(
  takeOver: NonNullable<ServerReply['takeOver']>,
  expected: readonly StreamType[],
): Promise<Channels | undefined> {
  const { socket, head, message } = takeOver()
  if (
    !String(message.headers['x-stream-protocol-version'])
      .split(/\s*,\s*/)
      .includes(protocol)
  ) {
    const why = `unable to upgrade: over SPDY, this kubelet requires the stream protocol ${protocol}\n`
    socket.on('error', () => socket.destroy())
    socket.end(`HTTP/1.1 403 Forbidden\r\nContent-Type: text/plain\r\nContent-Length: ${why.length}\r\nConnection: close\r\n\r\n${why}`)
    return Promise.resolve(undefined)
  }
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\nX-Stream-Protocol-Version: ${protocol}\r\n\r\n`,
  )
  const streams = new Map<number, SpdyStream>()
  // Input can arrive together with the last stream, before the command listens for it.
  const early: [number, Buffer][] = []
  let earlyBytes = 0
  let receive = (from: number, payload: Buffer): Wait => {
    earlyBytes += payload.length
    if (earlyBytes > messageBytesMax) socket.destroy()
    else early.push([from, payload])
  }
  const pauseFor = pauser(socket, () => void streams.get(channel.error)?.write(new Uint8Array()))
  return new Promise((resolve) => {
    const channels: Channels = {
      takesStatus: true,
      onMessage(take) {
        receive = take
        for (const [from, payload] of early.splice(0)) pauseFor(take(from, payload))
      },
      onClose: (listener) => void connection.closed.then(listener),
      send: (to, chunk) => streams.get(to)?.write(chunk),
      close() {
        for (const stream of streams.values()) stream.end()
        connection.end()
      },
    }
    const connection = new SpdyConnection(socket, head, (headers, stream) => {
      const type = expected.find((each) => each === headers.get('streamtype'))
      if (type === undefined || streams.has(channel[type])) {
        socket.destroy()
        return { data: () => undefined, end: () => undefined }
      }
      streams.set(channel[type], stream)
      if (streams.size === expected.length) resolve(channels)
      return {
        data: (chunk) => pauseFor(receive(channel[type], Buffer.from(chunk))),
        end: () => void receive(channel.close, Buffer.from([channel[type]])),
      }
    })
    void connection.closed.then(() => resolve(undefined))
  })
}
