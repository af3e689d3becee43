import { type ApiRequest, isHealthPath, type Responder } from '../handler.js'

const headers = { 'content-type': 'text/plain; charset=utf-8', 'x-content-type-options': 'nosniff', 'retry-after': '5' }
const text = new TextEncoder().encode('The apiserver is shutting down, please try again later.\n')

/**
 * Rejects a request with 429 during shutdown (--shutdown-send-retry-after). Returns false for health checks and the server's own requests,
 * which are still served.
 */
export function rejectDuringShutdown(request: ApiRequest, responder: Responder): boolean {
  if (request.user || isHealthPath(request.path)) return false
  responder.respond(429, headers, [text])
  return true
}
