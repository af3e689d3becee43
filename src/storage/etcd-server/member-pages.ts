/** Serves etcd's HTTP/1.1 endpoints: /health, /readyz, /livez, /metrics and /version. */
import type { RequestListener } from 'node:http'
import { messageOf } from '../../base/errors.js'
import { Metrics } from '../../base/metrics.js'
import type { Engine } from '../engine/engine.js'
import { apiVersion } from './member.js'

export function memberPages(engine: Engine): RequestListener {
  let sizeBytes = 0
  const metrics = new Metrics()
  const gauge = (name: string, help: string, read: () => number) => metrics.gaugeOf(name, help, [], () => [[[], read()]])
  gauge('etcd_server_has_leader', 'Whether or not a leader exists. 1 is existence, 0 is not.', () => 1)
  gauge('etcd_server_is_leader', 'Whether or not this member is a leader. 1 if is, 0 otherwise.', () => 1)
  gauge('etcd_server_quota_backend_bytes', 'Current backend storage quota size in bytes.', () => engine.quotaBytes)
  gauge('etcd_mvcc_db_total_size_in_bytes', 'Size of the data file in bytes.', () => engine.fileBytes())
  gauge('etcd_mvcc_db_total_size_in_use_in_bytes', 'Size of the stored records in bytes.', () => sizeBytes)
  gauge('etcd_debugging_mvcc_current_revision', 'The current revision of store.', () => engine.durableRevision)
  gauge('etcd_debugging_mvcc_compact_revision', 'The revision of the last compaction in store.', () => engine.compactedRevision)
  gauge('etcd_debugging_lease_leases', 'Number of active leases.', () => engine.leases.ids().length)

  const pages: Readonly<Record<string, () => Promise<[type: string, body: string]>>> = {
    '/health': async () => {
      await engine.ping()
      return ['application/json', '{"health":"true","reason":""}']
    },
    '/livez': async () => ['text/plain', 'ok\n'],
    '/readyz': async () => {
      await engine.ping()
      return ['text/plain', 'ok\n']
    },
    '/version': async () => ['application/json', JSON.stringify({ etcdserver: apiVersion, etcdcluster: apiVersion.replace(/\d+$/, '0') })],
    '/metrics': async () => {
      sizeBytes = await engine.sizeBytes()
      return ['text/plain; version=0.0.4; charset=utf-8', metrics.text()]
    },
  }
  const pageOf = new Map(Object.entries(pages))
  return (request, response) => {
    const page = pageOf.get((request.url ?? '').split('?')[0] as string)
    if (!page) return response.writeHead(404, { 'content-type': 'text/plain' }).end('404 page not found\n')
    if (request.method !== 'GET' && request.method !== 'HEAD') return response.writeHead(405, { allow: 'GET' }).end()
    page().then(
      ([type, body]) => response.writeHead(200, { 'content-type': type }).end(body),
      (error: unknown) =>
        response.writeHead(503, { 'content-type': 'application/json' }).end(JSON.stringify({ health: 'false', reason: messageOf(error) })),
    )
    return undefined
  }
}
