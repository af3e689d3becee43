/** Serves the health and metrics endpoints on --listen-metrics-urls, over HTTP or HTTPS. */
import { createServer, type Server } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import type { Engine } from '../engine/engine.js'
import { memberPages } from './member-pages.js'

export interface MetricsServerOptions {
  readonly engine: Engine
  readonly host: string
  readonly port: number
  readonly tls?: { readonly cert: string; readonly key: string; readonly ca?: string }
}

export interface MetricsServer {
  readonly port: number
  close(): Promise<void>
}

export function serveMetrics({ engine, host, port, tls }: MetricsServerOptions): Promise<MetricsServer> {
  const server: Server = tls
    ? createTlsServer({ ...tls, requestCert: Boolean(tls.ca), rejectUnauthorized: Boolean(tls.ca), minVersion: 'TLSv1.2' })
    : createServer()
  server.on('request', memberPages(engine))
  return new Promise((resolve, reject) => {
    server.once('error', reject)
    server.listen(port, host, () =>
      resolve({
        port: (server.address() as AddressInfo).port,
        close: () =>
          new Promise((closed) => {
            server.close(() => closed())
            server.closeAllConnections()
          }),
      }),
    )
  })
}
