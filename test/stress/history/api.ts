/** A minimal client for one API server. It never retries, so one recorded operation is one request. */
import type { IncomingMessage } from 'node:http'
import { Agent, request } from 'node:https'
import { json } from 'node:stream/consumers'

/** Longer than the server's own attempts to complete a write, so that the history has their result. */
const responseTimeoutMs = 20_000

/** The fields that the workload reads from objects, lists and Status responses. */
export interface Body {
  readonly metadata: { readonly name: string; readonly uid: string; readonly resourceVersion: string }
  readonly data: { readonly value: string; readonly previous?: string }
  readonly items: readonly Body[]
  readonly code?: number
  readonly reason?: string
  readonly details?: { readonly uid?: string }
}

/** Status 0 means that no complete response arrived. */
export type Response = { readonly status: number; readonly body: Body } | { readonly status: 0; readonly body?: undefined }

export class Api {
  readonly #port: number
  readonly #token: string
  readonly #agent: Agent

  constructor(port: number, token: string, ca: string) {
    this.#port = port
    this.#token = token
    this.#agent = new Agent({ keepAlive: true, ca })
  }

  async send(method: string, path: string, body?: object): Promise<Response> {
    try {
      const response = await this.open(method, path, AbortSignal.timeout(responseTimeoutMs), body)
      return { status: response.statusCode ?? 0, body: (await json(response)) as Body }
    } catch {
      return { status: 0 }
    }
  }

  open(method: string, path: string, signal: AbortSignal, body?: object): Promise<IncomingMessage> {
    const payload = body ? JSON.stringify(body) : ''
    const headers = {
      authorization: `Bearer ${this.#token}`,
      'content-type': method === 'PATCH' ? 'application/json-patch+json' : 'application/json',
      'content-length': Buffer.byteLength(payload),
    }
    return new Promise((resolve, reject) => {
      request({ host: '127.0.0.1', port: this.#port, method, path, headers, agent: this.#agent, signal }, resolve)
        .on('error', reject)
        .end(payload)
    })
  }

  close(): void {
    this.#agent.destroy()
  }
}
