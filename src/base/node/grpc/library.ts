/**
 * Sets up @grpc/grpc-js for raw messages and fixed addresses. Load this module only with `import()`: the library costs start time and
 * memory, and a cluster with simulated pods never needs it.
 */
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import * as grpc from '@grpc/grpc-js'
import type { DialTarget } from '../dial-text.js'

export { connectivityState, Metadata } from '@grpc/grpc-js'

/** Serves as both serializer and deserializer, because callers encode their own messages. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
}

const scheme = 'quorate'
const addressOption = 'quorate.address'

/** Takes the address from a channel option. The library's resolvers parse a URI, which cannot hold every socket path, or query DNS. */
class FixedResolver implements grpc.experimental.Resolver {
  #report: (() => void) | undefined

  constructor(_target: grpc.experimental.GrpcUri, listener: grpc.experimental.ResolverListener, options: grpc.ChannelOptions) {
    const addresses = [options[addressOption] as grpc.experimental.SubchannelAddress]
    this.#report = () => listener(grpc.experimental.statusOrFromValue([{ addresses }]), {}, null, '')
  }

  /** Go plugins expect this host name in the requests on a Unix socket. */
  static getDefaultAuthority(): string {
    return 'localhost'
  }

  /** The address never changes, so it is reported once. */
  updateResolution(): void {
    if (this.#report) process.nextTick(this.#report)
    this.#report = undefined
  }

  destroy(): void {}
}

grpc.experimental.registerResolver(scheme, FixedResolver)
// The library would print a peer's malformed headers to stderr, past the logger.
grpc.setLogVerbosity(grpc.logVerbosity.NONE)

/** Credentials that hand over each socket. The library itself never closes a socket whose peer does not respond. */
class SocketCredentials extends grpc.ChannelCredentials {
  constructor(
    readonly unverifiedTls: boolean,
    readonly onSocket: (socket: Socket) => void,
  ) {
    super()
  }

  _isSecure(): boolean {
    return this.unverifiedTls
  }

  _equals(other: grpc.ChannelCredentials): boolean {
    return other === this
  }

  _createSecureConnector(): grpc.experimental.SecureConnector {
    return {
      connect: async (socket) => {
        this.onSocket(socket)
        if (!this.unverifiedTls) return { socket, secure: false }
        const secured = connectTls({ socket, rejectUnauthorized: false, ALPNProtocols: ['h2'] })
        await once(secured, 'secureConnect')
        return { socket: secured, secure: true }
      },
      waitForReady: async () => undefined,
      getCallCredentials: () => grpc.CallCredentials.createEmpty(),
      destroy() {},
    }
  }
}

/** Returns a client that shares no connection with other clients, ignores proxy variables, and never resends a call. */
export function createClient(target: DialTarget, unverifiedTls: boolean, onSocket: (socket: Socket) => void): grpc.Client {
  return new grpc.Client(`${scheme}:fixed`, new SocketCredentials(unverifiedTls, onSocket), {
    [addressOption]: 'socketPath' in target ? { path: target.socketPath } : target,
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
    'grpc.enable_retries': 0,
    'grpc.enable_channelz': 0,
    // Closing an idle connection would look like the loss of a DRA driver. This is the longest delay of a timer.
    'grpc.client_idle_timeout_ms': 2 ** 31 - 1,
    // The same limit as in upstream's kubelet.
    'grpc.max_receive_message_length': 16 * 2 ** 20,
    'grpc.primary_user_agent': 'quorate',
    'grpc-node.flow_control_window': 4 * 2 ** 20,
  })
}
