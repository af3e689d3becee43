/** Serves the replies of a bundle to the doctor's checks through an ordinary client. */
import { isRecord } from '../../base/record.js'
import type { Client, TransportRequest, TransportResponse } from '../../client/client.js'
import { restClient } from '../../client/rest-client.js'
import { jsonIn } from '../objects/parsing.js'
import { callKey } from './format.js'
import type { Reply } from '../reads/reply.js'

/** Returns a key that separates lists of metadata from whole lists. It omits the limitBytes of a log, as earlier releases did. */
export function requestKey({ method, path, headers }: TransportRequest): string {
  return callKey(
    method,
    path.replace(/(&tailLines=.*)&limitBytes=\d+$/, '$1'),
    ...(headers?.['accept']?.includes('PartialObjectMetadata') ? ['metadata'] : []),
  )
}

/** Returns the response as a bundle stores it. A log stays text even if it consists of one line of JSON. */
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
