/** Serves the conversion and admission webhooks for widgets on the loopback address, and records the admission requests. */
import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { createCa, createLeaf } from '../../../../src/pki/certificates.js'
import { valuesOf, versionOf, type Widget, widget } from './widget.js'

export type Hook = 'convert' | 'mutate' | 'validate' | 'exact'

interface ReviewRequest {
  readonly uid: string
  readonly object: Widget | null
  readonly objects: readonly Widget[]
  readonly desiredAPIVersion: string
}

export interface Webhooks {
  /** The last request of each admission webhook. The number of calls is not kept, because an API server may retry a write. */
  readonly seen: Map<Hook, object>
  clientConfig(hook: Hook): object
  close(): void
}

/** Rebuilds the spec from the fields of its version, as a webhook with Go types does, so that it drops unconverted fields. */
function mutate({ object }: ReviewRequest): object {
  if (object?.kind !== 'Widget') return { allowed: true }
  const values = valuesOf(object)
  const defaulted = widget(versionOf(object.apiVersion), object.metadata, { ...values, finish: values.finish ?? 'matte' })
  const patch = [{ op: 'add', path: '/spec', value: (defaulted as { spec?: object }).spec }]
  return { allowed: true, patchType: 'JSONPatch', patch: btoa(JSON.stringify(patch)) }
}

const responses: Record<Hook, (request: ReviewRequest) => object> = {
  convert: ({ objects, desiredAPIVersion }) => ({
    result: { status: 'Success' },
    convertedObjects: objects.map((object) => widget(versionOf(desiredAPIVersion), object.metadata, valuesOf(object))),
  }),
  mutate,
  validate: ({ object }) =>
    object?.kind === 'Widget' && valuesOf(object).color === 'black'
      ? { allowed: false, status: { code: 403, message: 'black is sold out' } }
      : { allowed: true },
  exact: () => ({ allowed: true }),
}

export async function serveWebhooks(): Promise<Webhooks> {
  const nowMs = Date.now()
  const ca = await createCa('webhook-ca', { nowMs })
  const keys = await createLeaf(ca, { commonName: 'webhook', usages: ['server'], ipAddresses: ['127.0.0.1'], nowMs })
  const seen = new Map<Hook, object>()
  const server = createServer(keys, (incoming, outgoing) => {
    const hook = new URL(incoming.url ?? '', 'https://127.0.0.1').pathname.slice(1) as Hook
    json(incoming)
      .then((body) => {
        const { request, ...review } = body as { request: ReviewRequest }
        if (hook !== 'convert') seen.set(hook, request)
        const response = { uid: request.uid, ...responses[hook](request) }
        return outgoing.setHeader('content-type', 'application/json').end(JSON.stringify({ ...review, response }))
      })
      .catch((error: unknown) => outgoing.writeHead(500).end(String(error)))
  })
  // If this server closed idle connections, an API server could send a request on one while it closes.
  server.keepAliveTimeout = 0
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return {
    seen,
    clientConfig: (hook) => ({ url: `https://127.0.0.1:${port}/${hook}`, caBundle: btoa(ca.cert) }),
    close: () => server.close().closeAllConnections(),
  }
}
