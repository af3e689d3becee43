/** Sends raw requests to a control plane, so that no client library changes a request or hides a part of its response. */
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { json } from 'node:stream/consumers'
import { stringifyJson } from '../../../src/api/codec/exact-json.js'
import { adminToken, type ControlPlane } from '../../support/kubernetes/control-plane.js'

export interface Call {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  readonly path: string
  readonly body?: unknown
  readonly contentType?: string
  readonly accept?: string
}

export interface Reply<Body> {
  readonly code: number | undefined
  readonly warnings: readonly string[]
  readonly body: Body
}

/** Resolves when the headers of the response arrive. */
export function open(plane: ControlPlane, call: Call): Promise<IncomingMessage> {
  const { method, path, body, contentType = 'application/json', accept = 'application/json' } = call
  const content = body === undefined ? '' : stringifyJson(body)
  return new Promise((resolve, reject) => {
    const headers = {
      authorization: `Bearer ${adminToken}`,
      'content-type': contentType,
      'content-length': Buffer.byteLength(content),
      accept,
      'user-agent': 'differential',
    }
    request(`${plane.urls[0]}${path}`, { method, headers, rejectUnauthorized: false }, resolve).on('error', reject).end(content)
  })
}

export async function send<Body>(plane: ControlPlane, call: Call): Promise<Reply<Body>> {
  const response = await open(plane, call)
  return {
    code: response.statusCode,
    warnings: response.headersDistinct['warning']?.toSorted() ?? [],
    body: (await json(response)) as Body,
  }
}

/** Throws unless the API server creates the object. */
export async function create<Body>(plane: ControlPlane, path: string, body: object): Promise<Reply<Body>> {
  const reply = await send<Body>(plane, { method: 'POST', path, body })
  if (reply.code !== 201) throw new Error(`POST ${path} returned ${reply.code}: ${JSON.stringify(reply.body)}`)
  return reply
}
