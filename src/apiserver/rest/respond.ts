/** Writes objects, lists and Status errors as responses. */
import { AccessError, type StatusError } from '../../api/status.js'
import type { Responder } from '../handler.js'
import { jsonHeaders } from '../handler.js'
import type { RestRequest } from './context.js'
import { encodeValue } from './encode.js'
import { encodingOf } from './negotiation.js'
import { Pieces } from './pieces.js'
import { inTurns, type Turns } from './turns.js'
import { withWarnings } from './warnings.js'
import { asLine, type Cell, type Layout } from '../cacher/cell.js'

const encoder = new TextEncoder()

/** Sends a document that is not an API object, always as indented JSON. */
export function respondPage(responder: Responder, value: unknown): void {
  responder.respond(200, jsonHeaders, [encoder.encode(JSON.stringify(value, null, 2))])
}

/** Sends stored JSON with a trailing newline, so that the output of `kubectl get --raw` ends its line. */
export function respondStored(
  { responder, warnings }: { readonly responder: Responder; readonly warnings: readonly string[] },
  status: number,
  json: Uint8Array,
): void {
  // Use one chunk to avoid a second write.
  responder.respond(status, withWarnings(jsonHeaders, warnings), [asLine(json)])
}

/** Sends a value in the encoding that the client accepts. */
export function respondValue(
  { request, responder, warnings }: RestRequest,
  status: number,
  value: unknown,
  encoding = encodingOf(request.credentials.header('accept')),
): void {
  const { contentType, bytes } = encodeValue(value, encoding)
  responder.respond(status, withWarnings({ ...jsonHeaders, 'content-type': contentType }, warnings), [bytes])
}

export function respondStatus(responder: Responder, error: StatusError, accept?: string): void {
  const { retryAfterSeconds } = error.status.details ?? {}
  const { contentType, bytes } = encodeValue(error.status, encodingOf(accept))
  const headers = {
    ...jsonHeaders,
    'content-type': contentType,
    ...(error instanceof AccessError ? { 'x-content-type-options': 'nosniff' } : {}),
  }
  const all = retryAfterSeconds ? { ...headers, 'retry-after': String(retryAfterSeconds) } : headers
  responder.respond(error.code, withWarnings(all, error.warnings), [bytes])
}

const comma = encoder.encode(',')
const commaAndBrace = encoder.encode(',{')

interface StoredList {
  readonly layout: Layout
  readonly listHead: string
  readonly cells: readonly Cell[]
  readonly itemsHaveKind: boolean
}

/** Builds a list body from the cached bytes. Items omit kind and apiVersion in built-in lists, but keep them in custom resource lists. */
export async function listChunks({ layout, listHead, cells, itemsHaveKind }: StoredList, turns: Turns): Promise<Uint8Array[]> {
  const pieces = new Pieces()
  pieces.text(listHead)
  const before = itemsHaveKind ? comma : commaAndBrace
  const skip = itemsHaveKind ? 0 : layout.head.length
  let separator = before.subarray(1)
  await inTurns(cells, turns, ({ bytes }) => {
    pieces.add(separator)
    separator = before
    pieces.add(skip > 0 ? bytes.subarray(skip) : bytes)
  })
  pieces.text(']}\n')
  return pieces.finish()
}
