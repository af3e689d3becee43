/** Writing answers: objects, lists of cells, Status errors. */
import { AccessError, type StatusError, UnknownPathError } from '../../api/status.js'
import type { Headers, Responder } from '../handler.js'
import { jsonHeaders } from '../handler.js'
import type { RestRequest } from './context.js'
import { encodeValue } from './encode.js'
import { encodingOf } from './negotiation.js'
import { Pieces } from './pieces.js'
import { withWarnings } from './warnings.js'
import { asLine, type Cell, type Layout } from '../cacher/cell.js'

const encoder = new TextEncoder()

/** What is no object of the API is written for people to read, whoever asks. */
export function respondPage(responder: Responder, value: unknown): void {
  responder.respond(200, jsonHeaders, [encoder.encode(JSON.stringify(value, null, 2))])
}

const plainText: Headers = {
  'content-type': 'text/plain; charset=utf-8',
  'cache-control': 'no-cache, private',
  'x-content-type-options': 'nosniff',
}

/** An object as it is stored. Its line is ended, as that of every value in JSON: terminals show what `kubectl get --raw` prints. */
export function respondStored(
  { responder, warnings }: Pick<RestRequest, 'responder' | 'warnings'>,
  status: number,
  json: Uint8Array,
): void {
  // One piece: a second one would be a second write.
  responder.respond(status, withWarnings(jsonHeaders, warnings), [asLine(json)])
}

/** The answer to a write, as the caller wants it. */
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
  if (error instanceof UnknownPathError) return responder.respond(404, plainText, [encoder.encode('404 page not found\n')])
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

/**
 * A list body from the cells' own bytes. Items of built-in lists have no kind and apiVersion of their own, as in every typed
 * list; those of custom resources do.
 */
export function listChunks(layout: Layout, listHead: string, cells: readonly Cell[], itemsHaveKind: boolean): Uint8Array[] {
  const pieces = new Pieces()
  pieces.text(listHead)
  const before = itemsHaveKind ? comma : commaAndBrace
  const skip = itemsHaveKind ? 0 : layout.head.length
  for (const [i, { bytes }] of cells.entries()) {
    pieces.add(i > 0 ? before : before.subarray(1))
    pieces.add(skip > 0 ? bytes.subarray(skip) : bytes)
  }
  pieces.text(']}\n')
  return pieces.finish()
}
