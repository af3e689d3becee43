import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { freePort } from '../../base/testdata/free-ports.js'
import type { ClusterAccess, ContextAccess } from '../../client/kubeconfig/read-kubeconfig.js'
import type { Host } from '../../doctor/host/host.js'
import { fakeHost } from '../../doctor/testdata/fake-view.js'
import { manifest } from '../../doctor/testdata/networked-hosts.js'
import type { LocalContext } from '../../local/context.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { withFallback } from './fallback.js'
import { clientOf } from './target.js'

const nowMs = Date.now()
const ca = await createCa('kubernetes', { nowMs })
const connect = (access: ClusterAccess) => clientOf({ clock: realClock() } as LocalContext, access as ContextAccess, 'test')

async function serve(status = 200, name = 'kubernetes.default.svc'): Promise<number> {
  const pair = await createLeaf(ca, { commonName: name, dnsNames: [name], ipAddresses: ['127.0.0.1'], usages: ['server'], nowMs })
  const server = createServer(pair, (_, response) => response.writeHead(status).end('{}'))
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return (server.address() as AddressInfo).port
}

const hostAt = (node: string, port: number) => fakeHost(node, { files: manifest('kube-apiserver', [`--secure-port=${port}`]) })

async function chosenAmong(hosts: readonly Host[], more: Partial<ClusterAccess> = {}): Promise<string | undefined> {
  const access = { server: `https://127.0.0.1:${await freePort()}`, ca: ca.cert, insecureSkipVerify: false, headers: {}, ...more }
  const client = connect(access)
  onTestFinished(() => client.close())
  return withFallback({ access, client, machines: { hosts, shared: [] } }, connect, async ({ machines }) => machines.fallback?.node)
}

test('an API server that serves replaces only an endpoint that does not respond', async () => {
  const broken = [hostAt('dead', await freePort()), hostAt('fenced', await serve(503))]
  const hosts = [...broken, hostAt('working', await serve())]
  expect(await chosenAmong(hosts)).toBe('working')
  expect(await chosenAmong(broken)).toBeUndefined()
  expect(await chosenAmong(hosts, { server: `https://127.0.0.1:${await serve()}` })).toBeUndefined()
})

test("a server must prove that it is one of the cluster's API servers", async () => {
  expect(await chosenAmong([hostAt('kubelet', await serve(200, 'worker-1'))])).toBeUndefined()
  expect(await chosenAmong([hostAt('unverified', await serve())], { insecureSkipVerify: true })).toBeUndefined()
})

test('another host is reached through its relay', async () => {
  const host = hostAt('remote', await freePort())
  const through = (...argv: string[]) => chosenAmong([{ ...host, view: { ...host.view, relay: async () => argv } }])
  const script = `process.stdin.pipe(net.connect(${await serve()}, '127.0.0.1')).pipe(process.stdout)`
  expect(await through(process.execPath, '-e', script)).toBe('remote')
  expect(await through('quorate-no-such-program')).toBeUndefined()
})
