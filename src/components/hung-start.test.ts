/** Components that wait for a store or an API server that never answers. */
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { silentLogger } from '../base/logger.js'
import { seededRandom } from '../base/random.js'
import { freePort, freePorts } from '../base/testdata/free-ports.js'
import { createCa } from '../pki/certificates.js'
import { createKubeconfig, kubeconfigText } from '../pki/kubeconfig.js'
import { etcd } from './etcd/main.js'
import { fleet } from './fleet/main.js'
import { kubeApiserver } from './kube-apiserver/main.js'
import { ApiserverHost, ask } from './testdata/apiserver-host.js'

const host = new ApiserverHost()
beforeAll(() => host.start())
afterAll(() => host.stop())
const deps = { clock: host.clock, random: seededRandom(1), logger: silentLogger, resolvePath: (file: string) => host.path(file) }

function isFree(port: number) {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false))
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)))
  })
}

async function apiServer(socket: string, ...flags: string[]) {
  const port = await freePort()
  const argv = [`--etcd-servers=unix:///${socket}`, `--secure-port=${port}`, '--bind-address=127.0.0.1', '--advertise-address=172.18.0.2']
  const server = kubeApiserver.start([...argv, '--client-ca-file=/ca.crt', '--authorization-mode=RBAC', ...flags], deps)
  onTestFinished(() => server.stop({ crash: true }))
  await vi.waitFor(() => ask(port, '/version'), 10_000)
  return { server, port }
}

it('answers 503 instead of denying requests until the API server has a store', async () => {
  const { server, port } = await apiServer('late.sock')
  const client = await host.user('kubernetes-admin', 'kubeadm:cluster-admins')
  const statuses = async () => {
    const answers = [ask(port, '/api/v1/nodes', { client }), ask(port, '/api/v1/nodes', { token: 'unknown' }), ask(port, '/readyz')]
    return (await Promise.all(answers)).map(({ status }) => status)
  }
  expect(await statuses()).toEqual([503, 503, 503])
  const store = etcd.start(['--data-dir=/late', '--listen-client-urls=unix:///late.sock'], deps)
  onTestFinished(() => store.stop())
  await server.ready
  await vi.waitFor(async () => expect(await statuses()).toEqual([403, 401, 200]), 10_000)
})

it.each([{ crash: false }, { crash: true }])('frees the port of an API server without a store (crash: $crash)', async (how) => {
  const { server, port } = await apiServer('missing.sock')
  await server.stop(how)
  expect(await isFree(port)).toBe(true)
  await expect(server.ready).rejects.toThrow('the component was stopped before it became ready')
  await expect(server.done).resolves.toBeUndefined()
})

it('frees the port of an API server that is killed during its graceful shutdown', async () => {
  const { server, port } = await apiServer('s.sock', '--shutdown-delay-duration=3s')
  await server.ready
  const graceful = server.stop()
  await vi.waitFor(async () => expect((await ask(port, '/readyz')).text).toContain('[-]shutdown failed'))
  await server.stop({ crash: true })
  expect(await isFree(port)).toBe(true)
  await graceful
})

it('stops an API server although a client has not finished its TLS handshake', async () => {
  const { server, port } = await apiServer('missing.sock')
  const socket = connect(port, '127.0.0.1').on('error', () => undefined)
  await once(socket, 'connect')
  // Connections are accepted in order, so the server has the first one once it has answered on a second.
  await ask(port, '/version')
  const closed = new Promise((resolve) => socket.once('close', resolve))
  await server.stop()
  await closed
  await expect(server.done).resolves.toBeUndefined()
})

it('frees the port of a fleet without an API server', async () => {
  const [port = 0, unused] = await freePorts(2)
  const nowMs = host.clock.now()
  const ca = await createCa('ca', { nowMs })
  host.write('fleet.conf', kubeconfigText(await createKubeconfig({ ca, server: `https://127.0.0.1:${unused}`, user: 'fleet', nowMs })))
  const component = fleet.start(['--kubeconfig=/fleet.conf', '--nodes=a', '--address=127.0.0.1', `--port=${port}`], deps)
  await vi.waitFor(() => ask(port, '/healthz'), 10_000)
  await component.stop()
  expect(await isFree(port)).toBe(true)
})
