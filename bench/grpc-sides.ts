/** The two sides of grpc.bench.ts, each as a client and as a server: Quorate's own gRPC code, and @grpc/grpc-js tuned for speed. */
import type { ServerDuplexStream, ServerUnaryCall, sendUnaryData } from '@grpc/grpc-js'
import { type Method, type Methods, serveGrpc } from '../src/base/node/grpc/server.js'
import { Channel } from '../src/base/node/grpc/channel.js'
import { methods } from '../src/storage/etcd/rpc.js'
import { KvService } from '../src/storage/etcd-server/kv.js'
import { watchService } from '../src/storage/etcd-server/watch.js'
import { openMemoryStore } from '../src/storage/memory/memory.js'
import { clock } from './processes.js'

export type Side = 'own' | 'library'

export interface Caller {
  unary(path: string, request: Uint8Array): Promise<Uint8Array>
  /** Sends one request on a bidirectional stream, and reads responses until `onMessage` returns false. */
  stream(path: string, request: Uint8Array, onMessage: (bytes: Uint8Array) => boolean): Promise<void>
  close(): void
}

const host = '127.0.0.1'
const timeoutMs = 30_000
const tuning = {
  'grpc-node.flow_control_window': 16 * 2 ** 20,
  'grpc.enable_channelz': 0,
  'grpc.enable_retries': 0,
  'grpc.enable_http_proxy': 0,
  'grpc.max_receive_message_length': -1,
}

const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
const unchanged = (bytes: Buffer): Buffer => bytes

/** Both clients send the header and set the time limit that the etcd driver has on every call. */
export const callers: Readonly<Record<Side, (port: number) => Promise<Caller>>> = {
  async own(port) {
    const channel = new Channel({ url: `http://${host}:${port}`, clock, connectTimeoutMs: timeoutMs })
    const metadata = { hasleader: 'true' }
    return {
      unary: (path, request) => channel.unary(path, request, timeoutMs, { metadata }),
      stream: (path, request, onMessage) =>
        new Promise((resolve, reject) => {
          const close = () => opening.then((stream) => resolve(stream.close()))
          const opening = channel.stream(path, metadata, { message: (bytes) => void (onMessage(bytes) || close()), end: reject })
          opening.then((stream) => stream.send(request), reject)
        }),
      close: () => channel.close(),
    }
  },

  async library(port) {
    const { Client, Metadata, credentials } = await import('@grpc/grpc-js')
    const client = new Client(`ipv4:${host}:${port}`, credentials.createInsecure(), tuning)
    const metadata = new Metadata()
    metadata.set('hasleader', 'true')
    return {
      unary: (path, request) =>
        new Promise((resolve, reject) => {
          const options = { deadline: Date.now() + timeoutMs }
          client.makeUnaryRequest(path, asBuffer, unchanged, request, metadata, options, (error, response) =>
            response ? resolve(response) : reject(error),
          )
        }),
      stream: (path, request, onMessage) =>
        new Promise((resolve, reject) => {
          const stream = client.makeBidiStreamRequest(path, asBuffer, unchanged, metadata)
          stream.on('data', (bytes: Buffer) => onMessage(bytes) || resolve(stream.cancel()))
          stream.on('error', reject)
          stream.write(request)
        }),
      close: () => client.close(),
    }
  },
}

/** Both servers run the same etcd services on an in-memory store, so only the transport differs. */
function etcdMethods(): Methods {
  const member = { engine: openMemoryStore({ clock }), name: 'bench', clusterId: '1', memberId: '1', clientUrls: [], peerUrls: [] }
  const kv = new KvService(member)
  return new Map<string, Method>([
    [methods.txn, { unary: (bytes) => kv.txn(bytes) }],
    [methods.compact, { unary: (bytes) => kv.compact(bytes) }],
    [methods.watch, { stream: watchService(member, clock) }],
  ])
}

/** Each function starts a server and returns its port. */
export const servers: Readonly<Record<Side, () => Promise<number>>> = {
  own: async () => (await serveGrpc(etcdMethods(), { host, port: 0 })).port as number,

  async library() {
    const { Server, ServerCredentials } = await import('@grpc/grpc-js')
    const server = new Server(tuning)
    for (const [path, method] of etcdMethods()) {
      if ('unary' in method) {
        const serve = ({ request }: ServerUnaryCall<Buffer, Uint8Array>, respond: sendUnaryData<Uint8Array>) =>
          void method.unary(request).then((response) => respond(null, response), respond)
        server.register(path, serve, asBuffer, unchanged, 'unary')
      } else if ('stream' in method) {
        const serve = (stream: ServerDuplexStream<Buffer, Uint8Array>) => {
          const call = { send: (bytes: Uint8Array) => stream.write(bytes), end: () => void stream.end(), onDrain() {} }
          const handlers = method.stream(call)
          stream.on('data', (bytes: Buffer) => handlers.message(bytes))
          stream.on('drain', () => call.onDrain())
          stream.once('cancelled', () => handlers.closed())
        }
        server.register(path, serve, asBuffer, unchanged, 'bidi')
      }
    }
    return new Promise((resolve, reject) =>
      server.bindAsync(`${host}:0`, ServerCredentials.createInsecure(), (error, port) => (error ? reject(error) : resolve(port))),
    )
  },
}
