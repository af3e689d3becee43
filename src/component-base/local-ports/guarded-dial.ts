/**
 * Opens the connections of a simulated cluster's API server to the addresses in its objects. Many users and any saved file can write those
 * objects, but the API server runs among the user's other programs. It therefore reaches a program on this machine only if the port is open
 * to the cluster, or if the user's own caBundle verifies the server.
 */
import type { LookupAddress } from 'node:dns'
import { lookup } from 'node:dns/promises'
import { connect, type Socket, type TcpNetConnectOpts } from 'node:net'
import { closedPortMessage } from '../../api/simulation.js'
import type { ServerAccess } from '../../apiserver/access.js'
import type { Dial } from '../../base/node/dialing-agent.js'
import { scaled } from '../../base/timeout-scale.js'
import type { HostedDeps, LocalPorts } from '../../client/hosted.js'
import { hasStandIn, type ListAll } from './stand-in.js'
import { isThisMachine } from './this-machine.js'

export interface SimulatedNetwork extends Pick<HostedDeps, 'tunnel'> {
  /** Maps a simulated address to the loopback address. */
  route(host: string): string
  readonly localPorts: LocalPorts
  readonly list: ListAll
  /** If true, a socket can still send after its peer has finished sending, which a relay needs. */
  readonly allowHalfOpen?: boolean
}

/** Resolves names, and recognizes this machine's addresses. Tests replace it. */
export interface AddressResolver {
  readonly resolve: (host: string) => Promise<LookupAddress[]>
  readonly isLocal: (address: string) => boolean
}

const systemResolver: AddressResolver = { resolve: (host) => lookup(host, { all: true }), isLocal: isThisMachine }
const connectTimeoutMs = 10_000

/** Returns the dial function for a caller that sends nothing until the object's caBundle has verified the server. */
export function verifiedDial(network: SimulatedNetwork): Dial {
  return network.localPorts.trustsCaBundles ? unguardedDial(network) : guardedDial(network)
}

/** Returns the dial function for a port that no object has chosen. */
export function unguardedDial({ route, tunnel, allowHalfOpen }: SimulatedNetwork): Dial {
  const direct: Dial = (host, port) => open({ host, port, allowHalfOpen })
  return (host, port) => (tunnel ? tunnel(route(host), port, direct) : direct(route(host), port))
}

/** Returns the dial function for any other caller. */
export function guardedDial(network: SimulatedNetwork, { resolve, isLocal }: AddressResolver = systemResolver): Dial {
  const { route, tunnel, localPorts, list, allowHalfOpen } = network
  const unguarded = unguardedDial(network)
  const direct: Dial = async (host, port) => {
    // The connection uses the addresses that were checked, because a second lookup could return others.
    const addresses = await resolve(host)
    const openChecked = (): Promise<Socket> => open({ host, port, allowHalfOpen, ...resolvedTo(addresses) })
    const local = addresses.find(({ address }) => isLocal(address))
    const { trustsCaBundles } = localPorts
    if (local && !(trustsCaBundles && (await hasStandIn(port, list, openChecked))))
      throw new Error(closedPortMessage({ host: local.address, port, trustsCaBundles }, localPorts.howToOpen(port)))
    return openChecked()
  }
  return (host, port) => {
    if (localPorts.isOpen(port) || host === localPorts.processNode) return unguarded(host, port)
    return tunnel ? tunnel(route(host), port, direct) : direct(route(host), port)
  }
}

/** Returns a function that lists objects from an API server's watch caches. */
export function listFromCaches(access: () => ServerAccess): ListAll {
  return async (resource) => {
    const lister = access().lister(resource)
    await lister.synced()
    return lister.list() as never
  }
}

function resolvedTo(addresses: LookupAddress[]): Pick<TcpNetConnectOpts, 'autoSelectFamily' | 'lookup'> {
  // With autoSelectFamily, Node.js always requests the whole list.
  return { autoSelectFamily: true, lookup: (_host, _options, done) => process.nextTick(done, null, addresses) }
}

function open(options: TcpNetConnectOpts): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({ ...options, noDelay: true })
    const timeoutMs = scaled(connectTimeoutMs)
    const giveUp = (): void => void socket.destroy(new Error(`the connection attempt timed out after ${timeoutMs / 1000} s`))
    socket.setTimeout(timeoutMs, giveUp)
    socket.on('error', reject)
    socket.once('connect', () => resolve(socket.setTimeout(0).off('timeout', giveUp)))
  })
}
