/** Serves the page and its data on the loopback address. Every path starts with the token, so nothing is served without it. */
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { messageOf, QuorateError } from '../../base/errors.js'
import { errorText } from '../error-text.js'
import type { LiveCluster } from '../live-cluster.js'
import type { ErrorBody } from '../model.js'
import type { Asset } from './assets.js'
import { isOwnOrigin, isToken, newToken, securityHeaders } from './guard.js'
import { routesOf } from './routes.js'
import { pageJson } from './updates.js'

export interface DashboardServer {
  readonly url: string
  /** Redirects to `url`, but only once. It is for a browser's command line, which other users of the machine can read. */
  readonly launchUrl: string
  close(): void
}

const connectionsMax = 100

export async function serveDashboard(cluster: LiveCluster, assets: ReadonlyMap<string, Asset>, port: number): Promise<DashboardServer> {
  const [token, launchToken] = [newToken(), newToken()]
  const routes = routesOf(cluster)
  let isLaunched = false

  async function handle({ method, url = '', headers }: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!isOwnOrigin(headers))
      return sendText(response, 403, 'The dashboard accepts only requests from its own page on 127.0.0.1 or localhost.')
    const [, given = '', path, query] = /^\/([^/?]*)(?:\/([^?]*))?(?:\?(.*))?$/s.exec(url) ?? []
    if (!isLaunched && isToken(given, launchToken)) {
      isLaunched = true
      return redirect(response, `/${token}/`)
    }
    if (!isToken(given, token))
      return sendText(response, 401, 'The token is missing or wrong. Open the URL that `quorate dashboard` printed.')
    if (path === undefined) return redirect(response, `/${token}/`)
    const asset = method === 'GET' ? assets.get(path) : undefined
    if (asset) return send(response, 200, asset)
    const route = routes.get(`${method} ${path}`)
    if (!route) return sendText(response, 404, 'This page does not exist.')
    sendJson(response, 200, (await route(new URLSearchParams(query))) ?? null)
  }

  const server = createServer((request, response) => void handle(request, response).catch((error: unknown) => sendError(response, error)))
  server.maxConnections = connectionsMax
  await once(server.listen(port, '127.0.0.1'), 'listening').catch((error: unknown) => {
    throw new QuorateError('ListenFailed', `the dashboard cannot listen on 127.0.0.1:${port}: ${messageOf(error)}`, {
      remedy: 'Specify another port with --port, or omit the flag to use any free port.',
      cause: error,
    })
  })
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return { url: `${origin}/${token}/`, launchUrl: `${origin}/${launchToken}`, close: () => server.close().closeAllConnections() }
}

function send(response: ServerResponse, status: number, { type, body }: Asset): void {
  response.writeHead(status, { ...securityHeaders, 'content-type': type }).end(body)
}

function sendText(response: ServerResponse, status: number, text: string): void {
  send(response, status, { type: 'text/plain; charset=utf-8', body: Buffer.from(`${text}\n`) })
}

function sendJson(response: ServerResponse, status: number, value: unknown): void {
  send(response, status, { type: 'application/json', body: Buffer.from(pageJson(value)) })
}

function sendError(response: ServerResponse, error: unknown): void {
  if (response.headersSent) return void response.destroy()
  const body: ErrorBody = { message: errorText(error) }
  sendJson(response, error instanceof QuorateError ? 400 : 502, body)
}

function redirect(response: ServerResponse, location: string): void {
  response.writeHead(303, { ...securityHeaders, location }).end()
}
