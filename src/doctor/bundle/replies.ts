/** Serves the replies of a bundle to the doctor's checks through an ordinary client. */
import { isRecord } from '../../base/record.js'
import type { Client, TransportRequest, TransportResponse } from '../../client/client.js'
import { restClient } from '../../client/rest-client.js'
import { callKey, type Reply } from './format.js'
import { jsonIn } from '../json-text.js'

/** A list of metadata and a list of whole objects have the same path. Earlier releases read the tail of a log without limitBytes. */
export function requestKey({ method, path, headers }: TransportRequest): string {
  return callKey(
    method,
    path.replace(/(&tailLines=.*)&limitBytes=\d+$/, '$1'),
    ...(headers?.['accept']?.includes('PartialObjectMetadata') ? ['metadata'] : []),
  )
}

/** A log is text even if it consists of one line of JSON. */
export function replyOf({ path }: TransportRequest, { status, headers, body }: TransportResponse): Reply {
  const text = new TextDecoder().decode(body)
  const json = status === 200 && /\/log(?:\?|$)/.test(path) ? undefined : jsonIn(text)
  const { location } = headers
  return isRecord(json) ? { status, json } : { status, text, ...(location ? { location } : {}) }
}

export function clientOver(replyTo: (request: TransportRequest) => Promise<Reply>): Client {
  return restClient({
    async request(request) {
      const { status, location, json, text = JSON.stringify(json) } = await replyTo(request)
      const headers = { 'content-type': json ? 'application/json' : 'text/plain', ...(location ? { location } : {}) }
      return { status, headers, body: new TextEncoder().encode(text) }
    },
    stream: () => Promise.reject(new Error('a bundle cannot hold a stream')),
    close: async () => undefined,
  })
}
