/** Compresses large responses and watches that start with a list, like upstream's APIResponseCompression and WatchListCompression. */
import { Readable } from 'node:stream'
import { createGzip, gzipSync } from 'node:zlib'
import { type ByteSink, type Headers, type Responder, sizeOf } from '../handler.js'
import { isTrue } from '../request-info.js'
import { coalesced } from './coalesced.js'
import { gzipWatch } from './compress-watch.js'

/** Below this size, compression costs more than it saves. */
const bytesMin = 128 * 1024
/** Up to this size, compression blocks other requests for about 2 ms, and a stream through the thread pool would cost up to half more. */
const blockingBytesMax = 512 * 1024
const level = 1
/** Each full buffer of output costs a round trip to the thread pool and a write. zlib's default is 16 KiB. */
const outputBytes = 128 * 1024
const bareGzip = /(?:^|,)\s*gzip\s*(?:,|$)/

type Chunks = readonly Uint8Array[]

/**
 * Identical responses share their array of chunks. The compressed form of one that is sent a second time stays here as long as that array
 * lives. Until then, the value is undefined.
 */
const compressedBodies = new WeakMap<Chunks, Chunks | undefined>()

export function compressing(responder: Responder, method: string, acceptEncoding: string | string[] | undefined): Responder {
  if (method === 'HEAD' || !takesGzip(acceptEncoding)) return responder
  return {
    ...responder,
    respond(status, headers, chunks) {
      const bytes = sizeOf(chunks)
      if (bytes <= bytesMin || headers['content-encoding'] !== undefined) return responder.respond(status, headers, chunks)
      const known = compressedBodies.get(chunks)
      if (known) responder.respond(status, gzipHeaders(headers), known)
      else if (bytes <= blockingBytesMax) responder.respond(status, gzipHeaders(headers), compress(chunks))
      else send(chunks, responder.stream(status, gzipHeaders(headers)))
    },
  }
}

/** Other streams are not compressed, because they have no large beginning. */
export function compressingWatch(responder: Responder, query: URLSearchParams, acceptEncoding: string | string[] | undefined): Responder {
  if (!takesGzip(acceptEncoding) || !['watch', 'sendInitialEvents', 'allowWatchBookmarks'].every((name) => isTrue(query.get(name))))
    return responder
  return {
    ...responder,
    stream: (status, headers) =>
      status !== 200 || headers['content-encoding'] !== undefined || headers['content-length'] !== undefined
        ? responder.stream(status, headers)
        : gzipWatch(responder.stream(status, gzipHeaders(headers))),
  }
}

/** As upstream, only a bare "gzip" counts. A value with a q weight disables compression. */
function takesGzip(acceptEncoding: string | string[] | undefined): boolean {
  return acceptEncoding !== undefined && bareGzip.test(String(acceptEncoding))
}

function gzipHeaders(headers: Headers): Headers {
  return { ...headers, 'content-encoding': 'gzip', vary: varyOf(headers) }
}

function varyOf({ vary }: Headers): string {
  const known = [vary ?? []].flat().join(', ')
  if (known === '') return 'Accept-Encoding'
  return known.includes('Accept-Encoding') ? known : `${known}, Accept-Encoding`
}

/** Returns true if the body has been sent before. */
function noteSent(chunks: Chunks): boolean {
  if (compressedBodies.has(chunks)) return true
  compressedBodies.set(chunks, undefined)
  return false
}

function compress(chunks: Chunks): Chunks {
  const compressed = [gzipSync(Buffer.concat(chunks), { level })]
  if (noteSent(chunks)) compressedBodies.set(chunks, compressed)
  return compressed
}

function send(chunks: Chunks, sink: ByteSink): void {
  const gzip = Readable.from(coalesced(chunks), { objectMode: false }).pipe(createGzip({ level, chunkSize: outputBytes }))
  if (noteSent(chunks)) remember(chunks, gzip)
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

function remember(chunks: Chunks, gzip: Readable): void {
  const output: Buffer[] = []
  gzip.on('data', (chunk: Buffer) => output.push(chunk))
  gzip.once('end', () => compressedBodies.set(chunks, [Buffer.concat(output)]))
}
