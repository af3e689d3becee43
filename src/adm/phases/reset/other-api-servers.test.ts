import { once } from 'node:events'
import { createServer } from 'node:https'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createCa, createLeaf, type KeyPair } from '../../../pki/certificates.js'
import { otherApiServers } from './other-api-servers.js'
import { hostWith } from './testdata/host.js'

const nowMs = Date.now()
const [ownCa, otherCa] = await Promise.all([createCa('own', { nowMs }), createCa('other', { nowMs })])
const addresses = [1, 2, 3, 4, 5, 6].map((last) => `127.0.0.${last}`)

/** Starts an API server that lists all addresses, and returns its port. */
async function serve(ca: KeyPair, host: string, port: number, status = 200): Promise<number> {
  const pair = await createLeaf(ca, { commonName: 'api', usages: ['server'], ipAddresses: addresses, days: 1, nowMs })
  const server = createServer(pair, ({ socket }, response) => {
    response.writeHead(status).end(JSON.stringify({ endpoints: [{ addresses }], ports: [{ port: socket.localPort }] }))
  })
  onTestFinished(() => void server.close())
  await once(server.listen(port, host), 'listening')
  return server.address().port
}

// Only Linux routes the whole loopback range.
describe.skipIf(process.platform !== 'linux')('the other API servers', () => {
  it.each(['/etc/kubernetes/manifests/kube-apiserver.yaml', '/etc/systemd/system/kube-apiserver.service'])(
    'exclude the one in %s, other clusters, and servers that fail or are down',
    async (flagsPath) => {
      const port = await serve(ownCa, '127.0.0.1', 0)
      await Promise.all([serve(ownCa, '127.0.0.2', port), serve(ownCa, '127.0.0.3', port)])
      await Promise.all([serve(otherCa, '127.0.0.4', port), serve(ownCa, '127.0.0.5', port, 401)])
      const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority-data': Buffer.from(ownCa.cert).toString('base64') }
      const { files } = hostWith({
        [flagsPath]: '- --advertise-address=127.0.0.2',
        '/etc/kubernetes/admin.conf': JSON.stringify({
          clusters: [{ name: 'a', cluster }],
          users: [{ name: 'a', user: { token: 'token' } }],
          contexts: [{ name: 'a', context: { cluster: 'a', user: 'a' } }],
          'current-context': 'a',
        }),
      })
      expect(await otherApiServers(files)).toEqual(['127.0.0.3'])
    },
  )

  it('are unknown without a kubeconfig', async () => {
    expect(await otherApiServers(hostWith({}).files)).toEqual([])
  })
})
