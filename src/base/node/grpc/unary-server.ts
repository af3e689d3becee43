/** Serves the kubelet's gRPC sockets with @grpc/grpc-js. The etcd API uses the faster `server.ts`. */
import { createServer } from 'node:net'
import type { sendUnaryData, ServerUnaryCall } from '@grpc/grpc-js'
import { messageOf } from '../../errors.js'
import { type GrpcServer, listen, messageBytesMax } from './listen.js'
import { grpcCode } from './status.js'

/** `methods` maps the path of each method to its handler. If a handler throws, the client receives Unknown and the error's message. */
export async function serveUnary(
  methods: ReadonlyMap<string, (request: Uint8Array) => Uint8Array>,
  socketPath: string,
): Promise<GrpcServer> {
  const { asBuffer, Server, ServerCredentials } = await import('./library.js')
  const server = new Server({ 'grpc.enable_channelz': 0, 'grpc.max_receive_message_length': messageBytesMax })
  for (const [path, method] of methods) {
    const serve = ({ request }: ServerUnaryCall<Buffer, Uint8Array>, respond: sendUnaryData<Uint8Array>) => {
      try {
        respond(null, method(request))
      } catch (error) {
        respond({ code: grpcCode.unknown, details: messageOf(error) })
      }
    }
    server.register(path, serve, asBuffer, asBuffer, 'unary')
  }
  // The library's own listener would neither replace a stale socket file nor restrict its mode.
  const { injectConnection } = server.createConnectionInjector(ServerCredentials.createInsecure())
  return listen(createServer(injectConnection), { path: socketPath })
}
