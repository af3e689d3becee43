import { createSocket } from 'node:dgram'
import { createServer, isIPv6 } from 'node:net'
import { QuorateError } from '../../../base/errors.js'
import { addressText } from '../../../client/https/address.js'
import type { Layout, PortMapping } from './settings.js'

/** Throws QuorateError if this user cannot listen on the host port of a mapping. A container engine can also use privileged ports. */
export async function checkPortMappings({ controlPlanes = [], workers = [], realNode = {} }: Layout = {}, byEngine = false): Promise<void> {
  const mappings = [...controlPlanes, ...workers, realNode].flatMap(({ ports = [] }) => ports).filter(({ hostPort }) => hostPort > 0)
  for (const [index, mapping] of mappings.entries()) {
    const address = addressText({ host: mapping.address, port: mapping.hostPort })
    if (byEngine && mappings.slice(0, index).some((earlier) => collide(earlier, mapping)))
      throw new QuorateError('PortBusy', `cannot listen on ${address} for extraPortMappings: two mappings have this port`, {
        remedy: 'Specify another hostPort for one of them.',
      })
    const error = await tryListening(mapping)
    if (error === undefined || (byEngine && error.code === 'EACCES')) continue
    const [cause, remedy] = problems[error.code ?? ''] ?? [error.message, 'Correct the port mapping.']
    throw new QuorateError('PortBusy', `cannot listen on ${address} for extraPortMappings: ${cause}`, { remedy })
  }
}

const problems: Readonly<Record<string, readonly [cause: string, remedy: string]>> = {
  EADDRINUSE: ['the port is already in use', 'Stop the process that listens on the port, or specify another hostPort.'],
  EACCES: ['only root can listen on this port', 'Specify a hostPort of 1024 or higher, such as 8080.'],
  EADDRNOTAVAIL: ['this machine does not have the address', 'Specify another listenAddress, such as 127.0.0.1.'],
}

function collide(one: PortMapping, other: PortMapping): boolean {
  const addresses = [one.address, other.address]
  const shareAddress = one.address === other.address || (addresses.includes('0.0.0.0') && !addresses.some(isIPv6))
  return shareAddress && one.hostPort === other.hostPort && one.protocol === other.protocol
}

export async function tryListening(mapping: PortMapping): Promise<NodeJS.ErrnoException | undefined> {
  // Node.js has no SCTP sockets.
  if (mapping.protocol === 'sctp') return undefined
  return mapping.protocol === 'udp' ? tryUdp(mapping) : tryTcp(mapping)
}

function tryUdp({ address, hostPort }: PortMapping): Promise<Error | undefined> {
  return new Promise((resolve) => {
    const socket = createSocket(isIPv6(address) ? 'udp6' : 'udp4')
    socket.once('error', (error) => socket.close(() => resolve(error)))
    socket.bind(hostPort, address, () => socket.close(() => resolve(undefined)))
  })
}

function tryTcp({ address, hostPort }: PortMapping): Promise<Error | undefined> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', resolve)
    server.listen(hostPort, address, () => server.close(() => resolve(undefined)))
  })
}
