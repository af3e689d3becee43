/** Serves the kubelet's /healthz over plain HTTP (port 10248), which kubeadm and service managers probe. */
import { createServer } from 'node:http'
import { QuorateError } from '../../base/errors.js'
import { listenHost } from '../../base/node/listen-host.js'
import { listenErrorText } from '../../base/node/system-errors.js'

export async function serveHealthz(host: string, port: number): Promise<{ close(): Promise<void> }> {
  const server = createServer((request, response) => {
    const known = request.url?.split('?')[0] === '/healthz'
    response.writeHead(known ? 200 : 404, { 'content-type': 'text/plain; charset=utf-8' })
    response.end(known ? 'ok' : '404 page not found\n')
  })
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error) =>
      reject(
        new QuorateError('ListenFailed', `the kubelet cannot listen on ${host}:${port}: ${listenErrorText(error, host, port)}`, {
          cause: error,
          remedy: 'Stop the process that is using the port, or choose another port with --healthz-port.',
        }),
      ),
    )
    server.listen(port, listenHost(host), resolve)
  })
  return {
    close: () =>
      new Promise((resolve) => {
        server.closeAllConnections()
        server.close(() => resolve())
      }),
  }
}
