/** A test API server with certificates, behind a loopback proxy that can break or stall connections. */
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { ClientCertificates } from '../../../apiserver/http/certificate.js'
import { listen } from '../../../apiserver/http/listen.js'
import { realClock } from '../../../base/real-clock.js'
import { createCa, createLeaf, createSigningKey, type KeyPair } from '../../../pki/certificates.js'
import { type TestApiServer, testApiServer } from '../../testdata/api-server.js'

export interface ServedApi {
  readonly api: TestApiServer
  readonly ca: KeyPair
  /** A client certificate of system:masters. */
  readonly admin: KeyPair
  readonly port: number
  /** Returns the number of connections accepted so far. */
  connections(): number
  /** Breaks every connection. */
  cut(): void
  /** Stops forwarding on the current connections, which stay open. */
  freeze(): void
  /** While true, new connections are accepted but not forwarded. */
  delay(yes: boolean): void
  /** While false, new connections are refused. */
  accept(yes: boolean): void
  stop(): Promise<void>
}

/** The serving certificate is valid for `ip` and 127.0.0.1. */
export async function serveTestApi(ip = '172.18.0.2'): Promise<ServedApi> {
  const clock = realClock()
  const nowMs = clock.now()
  const issuer = 'https://kubernetes.default.svc.cluster.local'
  const signing = await createSigningKey()
  const api = await testApiServer(clock, {
    authentication: {
      clientCertificates: true, bootstrapTokens: true, anonymous: true,
      serviceAccounts: { issuers: [issuer], keyPems: [signing.publicKey], signingKeyPem: signing.key },
    },
  })
  const ca = await createCa('test', { nowMs })
  const serving = await createLeaf(ca, { commonName: 'api', usages: ['server'], ipAddresses: ['127.0.0.1', ip], nowMs })
  const admin = await createLeaf(ca, { commonName: 'admin', organizations: ['system:masters'], usages: ['client'], nowMs })
  const listening = await listen({
    host: '127.0.0.1', port: 0, cert: serving.cert, key: serving.key, maxRequestBytes: 3 * 2 ** 20,
    clientCertificates: new ClientCertificates({ clock, users: ca.cert }),
    handle: (request, responder) => api.server.handle(request, responder),
  })
  const pairs = new Set<readonly [Socket, Socket]>()
  let accepting = true
  let delayed: (() => void)[] | undefined
  let connections = 0
  const wire = createServer((near) => {
    if (!accepting) return near.destroy()
    connections++
    const far = connect(listening.port, '127.0.0.1')
    const pair = [near, far] as const
    pairs.add(pair)
    for (const socket of pair) {
      socket.on('error', () => undefined)
      socket.once('close', () => {
        pairs.delete(pair)
        near.destroy()
        far.destroy()
      })
    }
    const open = () => {
      near.pipe(far)
      far.pipe(near)
    }
    if (delayed) delayed.push(open)
    else open()
    return undefined
  })
  await new Promise<void>((resolve) => wire.listen(0, '127.0.0.1', resolve))
  const cut = () => {
    for (const [near, far] of pairs) {
      near.destroy()
      far.destroy()
    }
  }
  return {
    api, ca, admin, port: (wire.address() as AddressInfo).port, cut,
    connections: () => connections,
    freeze() {
      for (const [near, far] of pairs) {
        near.unpipe(far).pause()
        far.unpipe(near).pause()
      }
    },
    delay(yes) {
      for (const open of delayed ?? []) open()
      delayed = yes ? [] : undefined
    },
    accept: (yes) => void (accepting = yes),
    async stop() {
      cut()
      wire.close()
      await listening.close(0)
      await api.stop()
    },
  }
}
