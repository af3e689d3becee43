/** A test HTTPS server that stands in for token issuers and webhooks. */
import type { IncomingMessage } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { realClock } from '../../base/real-clock.js'
import { createCa, createLeaf } from '../../pki/certificates.js'

export interface HttpsServer {
  /** https://127.0.0.1:PORT */
  readonly url: string
  /** The CA certificate in PEM format. */
  readonly authority: string
  /** Returns a kubeconfig for this server, for the webhook flags. */
  kubeconfig(path: string, user?: object): string
  close(): Promise<void>
}

/** `answer` receives the path and the body. Its result is sent as JSON, and undefined causes a 500. */
export async function httpsServer(answer: (path: string, body: string, message: IncomingMessage) => unknown): Promise<HttpsServer> {
  const nowMs = realClock().now()
  const issuingCa = await createCa('server-ca', { nowMs })
  const pair = await createLeaf(issuingCa, { commonName: 'server', usages: ['server'], ipAddresses: ['127.0.0.1'], nowMs })
  const server = createServer(pair, (message, response) => {
    const parts: Buffer[] = []
    message.on('data', (part: Buffer) => parts.push(part))
    message.on('end', () => {
      const value = answer(message.url ?? '/', Buffer.concat(parts).toString(), message)
      response.writeHead(value === undefined ? 500 : 200, { 'content-type': 'application/json' }).end(JSON.stringify(value ?? {}))
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`
  return {
    url,
    authority: issuingCa.cert,
    kubeconfig(path, user = {}) {
      const cluster = { server: url + path, 'certificate-authority-data': Buffer.from(issuingCa.cert).toString('base64') }
      return JSON.stringify({
        kind: 'Config', apiVersion: 'v1', 'current-context': 'a', contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
        clusters: [{ name: 'a', cluster }], users: [{ name: 'a', user }],
      })
    },
    async close() {
      server.closeAllConnections()
      await new Promise((resolve) => server.close(resolve))
    },
  }
}
