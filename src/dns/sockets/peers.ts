/** Connections to other DNS servers. */
import { createSocket } from 'node:dgram'
import { connect as connectTcp, isIPv6 } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { partialChainTrust } from '../../base/node/trust.js'
import { framed, unframer } from './framing.js'
import type { Connection, Peer, PeerHandlers } from './network.js'

/** Uses a connected socket, so that the kernel drops packets from other sources and reports a closed port. */
export function udpPeer({ host, port }: Peer, { message, closed }: PeerHandlers): Connection {
  const socket = createSocket(isIPv6(host.split('%')[0] ?? '') ? 'udp6' : 'udp4')
  let waiting: Buffer[] | undefined = []
  let ended = false
  const end = (error: Error) => {
    if (ended) return
    ended = true
    socket.close()
    closed(error)
  }
  // The kernel reports ECONNREFUSED only once, to the next call, so the send callback must handle it too.
  const put = (bytes: Buffer) => void (ended || socket.send(bytes, (error) => void (error && end(error))))
  socket.on('error', end)
  socket.on('message', message)
  socket.connect(port, host, (error?: Error) => {
    if (ended) return
    if (error) return end(error)
    const queued = waiting ?? []
    waiting = undefined
    for (const bytes of queued) put(bytes)
  })
  return {
    send(bytes) {
      if (ended) return
      if (waiting) waiting.push(bytes)
      else put(bytes)
    },
    close() {
      if (ended) return
      ended = true
      socket.close()
    },
  }
}

export function streamPeer({ host, port, tls }: Peer, { message, closed }: PeerHandlers): Connection {
  const name = tls?.serverName
  const socket = tls
    ? connectTls({
        host,
        port,
        ...(name ? { servername: name } : {}),
        ca: tls.ca,
        ...partialChainTrust,
        cert: tls.cert,
        key: tls.key,
        ALPNProtocols: ['dot'],
      })
    : connectTcp({ host, port })
  let ended = false
  const end = (error: Error) => {
    if (ended) return
    ended = true
    socket.destroy()
    closed(error)
  }
  socket.setNoDelay(true)
  socket.on('error', end)
  socket.on('close', () => end(new Error('the upstream server closed the connection')))
  socket.on('data', unframer(message))
  return {
    send: (bytes) => void (ended || socket.write(framed(bytes))),
    close() {
      ended = true
      socket.destroy()
    },
  }
}
