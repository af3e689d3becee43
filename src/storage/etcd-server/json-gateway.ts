/**
 * Serves the KV service as JSON under /v3/kv/, like etcd's gRPC gateway. Keys and values are base64, 64-bit numbers are strings, and fields
 * with default values are omitted. Transactions and the other services are not served.
 */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import * as rpc from '../etcd/rpc.js'
import { grpcCode, RpcHandlerError } from '../../base/node/grpc/status.js'
import { toEtcdError, etcdErrors } from './errors.js'
import type { KvService } from './kv.js'
import { requestBytesMax } from './member.js'

type Fields = Record<string, unknown>
/** A message of any type. The gateway infers the type of each field from its default value. */
interface AnyMessage {
  encode(value: object): Uint8Array
  decode(bytes: Uint8Array): object
}
interface Route {
  readonly request: AnyMessage
  readonly response: AnyMessage
  readonly serve: (bytes: Buffer) => Promise<Uint8Array>
}

const root = '/v3/kv/'
/** Base64 adds a third to the size of the data. */
const bodyBytesMax = (requestBytesMax * 4) / 3 + 4096
const choices: Readonly<Record<string, Readonly<Record<string, number>>>> = { sortOrder: rpc.sortOrder, sortTarget: rpc.sortTarget }

/** Returns a listener that passes requests for other paths to `next`. */
export function jsonGateway(kv: KvService, next: RequestListener): RequestListener {
  const routes = new Map<string, Route>([
    ['range', { request: rpc.rangeRequest, response: rpc.rangeResponse, serve: (bytes) => kv.range(bytes) }],
    ['put', { request: rpc.putRequest, response: rpc.putResponse, serve: (bytes) => kv.put(bytes) }],
    ['deleterange', { request: rpc.deleteRangeRequest, response: rpc.deleteRangeResponse, serve: (bytes) => kv.deleteRange(bytes) }],
    ['compaction', { request: rpc.compactionRequest, response: rpc.compactionResponse, serve: (bytes) => kv.compact(bytes) }],
  ])
  return (request, response) => {
    const [path = ''] = (request.url ?? '').split('?')
    const route = path.startsWith(root) ? routes.get(path.slice(root.length)) : undefined
    if (!route) return next(request, response)
    const answered =
      request.method === 'POST'
        ? serveRoute(route, request)
        : Promise.reject(new RpcHandlerError(grpcCode.unimplemented, 'Method Not Allowed'))
    answered.then(
      (value) => send(response, 200, value),
      (error: unknown) => {
        const { code, message } = toEtcdError(error)
        send(response, statuses[code] ?? 500, { code, message })
      },
    )
    return undefined
  }
}

/** The HTTP status for each gRPC code. Other codes map to 500. */
const statuses: Readonly<Record<number, number>> = {
  [grpcCode.invalidArgument]: 400,
  [grpcCode.outOfRange]: 400,
  [grpcCode.failedPrecondition]: 400,
  [grpcCode.notFound]: 404,
  [grpcCode.resourceExhausted]: 429,
  [grpcCode.unimplemented]: 501,
  [grpcCode.unavailable]: 503,
}

function send(response: ServerResponse, status: number, value: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(value))
}

async function serveRoute({ request, response, serve }: Route, message: IncomingMessage): Promise<unknown> {
  const text = await bodyOf(message)
  const defaults = request.decode(new Uint8Array(0)) as Fields
  const bytes = request.encode(parseFields(text === '' ? {} : parse(text), defaults))
  return toJsonValue(response.decode(await serve(Buffer.from(bytes))))
}

async function bodyOf(message: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = []
  let length = 0
  for await (const chunk of message as AsyncIterable<Buffer>) {
    length += chunk.length
    if (length > bodyBytesMax) throw etcdErrors.requestTooLarge()
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}

function parse(text: string): object {
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch (error) {
    throw new RpcHandlerError(grpcCode.invalidArgument, (error as Error).message)
  }
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value
  throw new RpcHandlerError(grpcCode.invalidArgument, 'proto: syntax error: unexpected token')
}

/** Parses the fields of a request, in either spelling (rangeEnd or range_end). Unknown fields are ignored. */
function parseFields(given: object, defaults: Fields): Fields {
  const found: Fields = {}
  for (const [name, value] of Object.entries(given)) {
    const member = name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase())
    if (value !== null && Object.hasOwn(defaults, member)) found[member] = read(member, value, defaults[member])
  }
  return found
}

function read(name: string, value: unknown, standard: unknown): unknown {
  const isText = typeof value === 'string'
  if (standard instanceof Uint8Array && isText) return new Uint8Array(Buffer.from(value, 'base64'))
  if (typeof standard === 'boolean' && typeof value === 'boolean') return value
  const chosen = isText && Object.hasOwn(choices, name) ? choices[name]?.[value.toLowerCase()] : undefined
  if (chosen !== undefined) return chosen
  const isNumber = !(standard instanceof Uint8Array) && typeof standard !== 'boolean' && /^-?\d{1,19}$/.test(String(value))
  if (isNumber) return typeof standard === 'number' ? Number(value) : String(value)
  throw new RpcHandlerError(grpcCode.invalidArgument, `proto: invalid value for field ${name}: ${JSON.stringify(value)}`)
}

/** Converts a response field to JSON. Returns undefined for a default value. */
function toJsonValue(value: unknown): unknown {
  if (value instanceof Uint8Array) return value.length === 0 ? undefined : Buffer.from(value).toString('base64')
  if (typeof value === 'number') return value === 0 ? undefined : String(value)
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(toJsonValue)
  if (typeof value !== 'object' || value === null) return value === false || value === '0' ? undefined : value
  const named = Object.entries(value).map(([name, member]) => [
    name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
    toJsonValue(member),
  ])
  return Object.fromEntries(named) as Fields
}
