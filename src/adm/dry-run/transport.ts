/** The API transport for a dry run. Reads go to the cluster if it exists. Writes are only printed, and get a simulated success response. */
import type { KubeObject } from '../../api/object.js'
import type { Transport, TransportRequest, TransportResponse } from '../../client/client.js'

const verbs = { POST: 'create', PUT: 'update', PATCH: 'patch', DELETE: 'delete' } as const
const nodePattern = /\/api\/v1\/nodes\/([^/?]+)/

/** `inner` is undefined if the cluster does not exist yet. */
export function dryTransport(inner: Transport | undefined, print: (line: string) => void): Transport {
  return {
    async request(request) {
      if (request.method !== 'GET') return simulatedResponse(request, print)
      const answered = await inner?.request(request)
      // In a real run, the Node would have registered by now.
      const [, name] = nodePattern.exec(request.path) ?? []
      if (name && (answered?.status ?? 404) === 404) return answer(200, { metadata: { name: decodeURIComponent(name) } })
      return answered ?? answer(404, { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', reason: 'NotFound', code: 404 })
    },
    stream: (request) => (inner ? inner.stream(request) : Promise.reject(new Error('the cluster does not exist yet'))),
    close: async () => inner?.close(),
  }
}

function simulatedResponse({ method, path, body }: TransportRequest, print: (line: string) => void): TransportResponse {
  const object = body ? (JSON.parse(new TextDecoder().decode(body)) as Partial<KubeObject>) : {}
  const [address = ''] = path.split('?')
  const { namespace, name } = object.metadata ?? {}
  const what = method === 'POST' && name ? `${object.kind ?? address} ${namespace ? `${namespace}/` : ''}${name}` : address
  print(`[dryrun] Would ${verbs[method as keyof typeof verbs]} ${what}`)
  return answer(method === 'POST' ? 201 : 200, { ...object, metadata: { uid: 'dry-run', ...object.metadata } })
}

function answer(status: number, body: object): TransportResponse {
  return { status, headers: { 'content-type': 'application/json' }, body: new TextEncoder().encode(JSON.stringify(body)) }
}
