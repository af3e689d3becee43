/** A stand-in for the API of a large managed cluster. Unlike a real API server, it accepts any object name. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'

export const html = '<img src=x onerror="document.title=1"><b>bold</b>'
export const token = 'secret-bearer-token'

const ready = { conditions: [{ type: 'Ready', status: 'True' }] }
const nodes = Array.from({ length: 5_000 }, (_, at) => ({
  metadata: { name: `node-${at + 1}`, labels: { 'topology.kubernetes.io/zone': `eu-west-1${'abc'[at % 3]}` } },
  status:
    at === 4_321
      ? {
          conditions: [
            {
              type: 'Ready',
              status: 'Unknown',
              message: html,
              lastHeartbeatTime: '2026-01-01T00:00:00Z',
              lastTransitionTime: '2026-01-01T00:00:00Z',
            },
          ],
        }
      : ready,
}))
const pod = {
  metadata: { namespace: 'default', name: html, uid: '1' },
  spec: { nodeName: 'node-4999', containers: [{ name: 'app', env: [{ name: 'PASSWORD', value: 'secret-in-a-pod' }] }] },
  status: { phase: 'Running', ...ready },
}
const event = { metadata: { name: 'e' }, involvedObject: {}, type: 'Warning', reason: 'Markup', message: html }
const lists: Record<string, object[]> = { nodes, pods: [pod], events: [event] }

export async function serveManagedApi() {
  const methods = new Set<string | undefined>()
  const server = createServer(({ method, url = '' }, response) => {
    methods.add(method)
    const { pathname, searchParams } = new URL(url, 'http://localhost')
    const resource = pathname.split('/').at(-1) ?? ''
    const send = (code: number, body: object) => response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body))
    const reject = (code: number) => send(code, { kind: 'Status', apiVersion: 'v1', status: 'Failure', code, message: 'rejected' })
    if (pathname === '/api') return send(200, { kind: 'APIVersions', versions: ['v1'] })
    if (resource === 'poddisruptionbudgets' || resource === 'kube-system') return reject(403)
    if (resource === 'log') return response.end(`${html}\n\u001b[31mred\u001b[0m \u202ereversed\n`)
    if (searchParams.has('sendInitialEvents')) return reject(422)
    if (searchParams.has('watch')) return response.flushHeaders()
    return send(200, { metadata: { resourceVersion: '1' }, items: lists[resource] ?? [] })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const kubeconfig = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'prod', cluster: { server: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } }],
    users: [{ name: 'prod', user: { token } }],
    contexts: [{ name: 'prod', context: { cluster: 'prod', user: 'prod' } }],
  }
  return { kubeconfig: JSON.stringify(kubeconfig), methods, close: () => server.close().closeAllConnections() }
}
