/** The responses of an API server whose etcd cluster has been replaced. They precede authentication, which depends on the replaced data. */
import { serviceUnavailable } from '../../api/status.js'
import { type ApiRequest, isHealthPath, type Responder } from '../handler.js'
import { respondStatus } from '../rest/respond.js'

export interface ServingFence {
  /** Why the server must not serve. It is undefined unless the server is fenced. */
  readonly reason: string | undefined
  /** Returns a check that must end before `reason` can be trusted, if there is one. */
  pending(): Promise<void> | undefined
  onChange(listener: () => void): void
}

const headers = { 'content-type': 'text/plain; charset=utf-8', 'x-content-type-options': 'nosniff' }

/** /livez passes, because a restart fixes nothing, and a running server can report how to rejoin. */
export function fencedHealth(path: string, reason: string): { status: number; text: string } {
  if (path.startsWith('/livez')) return { status: 200, text: 'ok' }
  return { status: 500, text: `[-]fence failed: ${reason}\n${path.startsWith('/readyz') ? 'readyz' : 'healthz'} check failed\n` }
}

export function respondFenced(request: ApiRequest, responder: Responder, reason: string): void {
  if (!isHealthPath(request.path)) return respondStatus(responder, serviceUnavailable(reason), request.credentials.header('accept'))
  const { status, text } = fencedHealth(request.path, reason)
  responder.respond(status, headers, [new TextEncoder().encode(text)])
}
