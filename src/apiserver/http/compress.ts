/** Compresses large responses with gzip, like upstream's APIResponseCompression. Streams are not compressed, to avoid delaying events. */
import { Readable } from 'node:stream'
import { createGzip } from 'node:zlib'
import { type ByteSink, type Headers, type Responder, sizeOf } from '../handler.js'
import { coalesced } from './coalesced.js'

/** Below this size, compression costs more than it saves. */
const bytesMin = 128 * 1024
const bareGzip = /(?:^|,)\s*gzip\s*(?:,|$)/

export function compressing(responder: Responder, method: string, acceptEncoding: string | string[] | undefined): Responder {
  if (method === 'HEAD' || !takesGzip(acceptEncoding)) return responder
  return {
    ...responder,
    respond(status, headers, chunks) {
      const bytes = sizeOf(chunks)
      if (bytes <= bytesMin || headers['content-encoding'] !== undefined) return responder.respond(status, headers, chunks)
      send(chunks, responder.stream(status, { ...headers, 'content-encoding': 'gzip', vary: varyOf(headers) }))
    },
  }
}

/** As upstream, only a bare "gzip" counts. A value with a q weight disables compression. */
function takesGzip(acceptEncoding: string | string[] | undefined): boolean {
  return acceptEncoding !== undefined && bareGzip.test(String(acceptEncoding))
}

function varyOf({ vary }: Headers): string {
  const known = [vary ?? []].flat().join(', ')
  if (known === '') return 'Accept-Encoding'
  return known.includes('Accept-Encoding') ? known : `${known}, Accept-Encoding`
}

function send(chunks: readonly Uint8Array[], sink: ByteSink): void {
  const gzip = Readable.from(coalesced(chunks), { objectMode: false }).pipe(createGzip({ level: 1 }))
  sink.onClose(() => gzip.destroy())
  gzip.on('error', () => sink.end())
  gzip.on('data', (chunk: Buffer) => {
    if (sink.write(chunk)) return
    gzip.pause()
    sink.drained().then(
      () => gzip.resume(),
      () => gzip.destroy(),
    )
  })
  gzip.once('end', () => sink.end())
}
