import type { Responder } from '../handler.js'

/** A response in the format that the client's Accept header selected. */
export interface NegotiatedPage {
  readonly status: number
  readonly type: string
  readonly body: string | Uint8Array
  readonly headers?: Readonly<Record<string, string>>
}

export function respondNegotiated(responder: Responder, { status, type, body, headers }: NegotiatedPage): void {
  const common = { 'content-type': type, 'cache-control': 'no-cache, private', 'x-content-type-options': 'nosniff' }
  // On a page of metrics, Buffer is more than twice as fast as TextEncoder.
  responder.respond(status, { ...common, ...headers }, [typeof body === 'string' ? Buffer.from(body) : body])
}
