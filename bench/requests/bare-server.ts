/** A Node.js server that does nothing but send stored bytes, which shows the least that a request can cost on this runtime. */
import { readFileSync } from 'node:fs'
import { createSecureServer, type IncomingHttpHeaders } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { adminToken } from '../../test/support/kubernetes/control-plane.js'
import { Caller } from '../http2-caller.js'

interface Stored {
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
}

/** Gets each response once from the API server at `url`. The files have its certificate, key and client CA. */
export function serveBare([url = '', ...files]: readonly string[]): void {
  const [cert, key, ca] = files.map((file) => readFileSync(file))
  const origin = new Caller(url, adminToken, 1)
  const responses = new Map<string, Stored>()
  const fetchOnce = async (path: string, { accept = '*/*' }: IncomingHttpHeaders): Promise<Stored> => {
    const { headers, body } = await origin.send('GET', path, { accept, 'accept-encoding': 'gzip' })
    const stored = { headers, body: body() }
    responses.set(path, stored)
    return stored
  }
  const server = createSecureServer({ cert, key, ca, requestCert: true, rejectUnauthorized: false })
  server.on('stream', (stream, request) => {
    const path = request[':path'] as string
    const send = ({ headers, body }: Stored): void => {
      stream.respond(headers)
      stream.end(body)
    }
    const known = responses.get(path)
    if (known) send(known)
    else void fetchOnce(path, request).then(send)
  })
  server.listen(0, '127.0.0.1', () => process.send?.((server.address() as AddressInfo).port))
}
