/** Compresses large responses and watches that start with a list, like upstream's APIResponseCompression and WatchListCompression. */
import { nextTurn } from '../../base/next-turn.js'
import { type ByteSink, type Headers, type Responder, sizeOf } from '../handler.js'
import { isTrue } from '../request-info.js'
import { batchesOf } from './coalesced.js'
import { gzipSink } from './gzip-sink.js'

/** Below this size, compression costs more than it saves. */
const bytesMin = 128 * 1024
/** The input for one turn of the event loop, which takes about two milliseconds to compress. */
const batchBytes = 1024 * 1024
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
      else void send(chunks, responder.stream(status, gzipHeaders(headers)))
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
        : gzipSink(responder.stream(status, gzipHeaders(headers))),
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

async function send(chunks: Chunks, output: ByteSink): Promise<void> {
  const sink = gzipSink(compressedBodies.has(chunks) ? remembering(chunks, output) : output)
  compressedBodies.set(chunks, undefined)
  let isClosed = false
  sink.onClose(() => (isClosed = true))
  for (const batch of batchesOf(chunks, batchBytes)) {
    const hasRoom = sink.writeBulk(batch)
    // `drained` rejects if the client has disconnected.
    await (hasRoom ? nextTurn() : sink.drained().catch(() => (isClosed = true)))
    if (isClosed) return
  }
  sink.end()
}

function remembering(chunks: Chunks, sink: ByteSink): ByteSink {
  const written: Uint8Array[] = []
  return {
    drained: () => sink.drained(),
    onClose: (fn) => sink.onClose(fn),
    write(chunk) {
      written.push(chunk)
      return sink.write(chunk)
    },
    end() {
      compressedBodies.set(chunks, [Buffer.concat(written)])
      sink.end()
    },
  }
}
