/** Makes it safe to repeat a write whose earlier attempt may have been applied. Another client's change still causes a conflict. */
import { randomBytes } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import type { UnknownObject } from '../../api/object.js'
import { isRecord } from '../../base/record.js'
import type { TransportRequest, TransportResponse } from '../../client/client.js'

type Send = (request: TransportRequest) => Promise<TransportResponse>

/** The API server also shortens a prefix, so that the name fits into a label. */
const prefixLengthMax = 55

/** A JSON patch can append to a list or remove by index, so a second one has another effect than the first. */
export function isRepeatable({ headers }: TransportRequest): boolean {
  return headers?.['content-type'] !== 'application/json-patch+json'
}

/** Chooses the name for `generateName` here, because the server would create another object for each attempt. */
export function withFixedName(request: TransportRequest): TransportRequest {
  const object = request.method === 'POST' ? objectOf(request) : undefined
  if (!object?.metadata?.generateName || object.metadata.name) return request
  const name = object.metadata.generateName.slice(0, prefixLengthMax) + randomBytes(4).toString('hex')
  return { ...request, body: encode({ ...object, metadata: { ...object.metadata, name } }) }
}

/** Returns the lost response, if `response` is only an error because an earlier attempt has succeeded. */
export async function responseOfEarlierAttempt(
  request: TransportRequest,
  response: TransportResponse,
  send: Send,
): Promise<TransportResponse | undefined> {
  const { method, signal } = request
  if (method === 'DELETE')
    return isDeleted(request, response) ? { ...response, status: 200, body: encode({ kind: 'Status', status: 'Success' }) } : undefined
  const sent = objectOf(request)
  const name = sent?.metadata?.name
  if (response.status !== 409 || !['POST', 'PUT'].includes(method) || !sent || !name) return undefined
  const [target = ''] = request.path.split('?')
  const path = method === 'POST' ? `${target}/${encodeURIComponent(name)}` : target
  const current = await send({ method: 'GET', path, headers: { accept: 'application/json' }, ...(signal ? { signal } : {}) })
  const stored = current.status === 200 ? objectOf(current) : undefined
  const withStatus = path.endsWith(`/${encodeURIComponent(name)}/status`)
  return stored && isDeepStrictEqual(contentOf(sent, withStatus), contentOf(stored, withStatus)) ? current : undefined
}

/** A conflict with a UID as the only precondition means that another object has the name by now. */
function isDeleted(request: TransportRequest, { status }: TransportResponse): boolean {
  const preconditions = objectOf(request)?.preconditions
  return status === 404 || (status === 409 && isRecord(preconditions) && Object.keys(preconditions).join() === 'uid')
}

/** Returns the fields that a client sets. If the server has added defaults, the contents differ, and the caller handles a conflict. */
function contentOf({ apiVersion: _, kind: __, metadata, status, ...fields }: Partial<UnknownObject>, withStatus: boolean): unknown {
  const { labels = {}, annotations = {}, finalizers = [], ownerReferences = [], deletionTimestamp } = metadata ?? {}
  return { fields, labels, annotations, finalizers, ownerReferences, deletionTimestamp, status: withStatus ? status : undefined }
}

function objectOf({ body }: { readonly body?: Uint8Array }): Partial<UnknownObject> | undefined {
  try {
    const value: unknown = JSON.parse(new TextDecoder().decode(body))
    return isRecord(value) ? value : undefined
  } catch {
    return undefined
  }
}

function encode(value: unknown): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value))
}
