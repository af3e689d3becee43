/**
 * Requests gzip and decompresses responses, as kubectl does. Streams stay uncompressed: API servers compress at most the initial events of
 * a watch, and a list is compressed by every version.
 */
import { promisify } from 'node:util'
import { gunzip } from 'node:zlib'
import { messageOf } from '../../base/errors.js'
import { ConnectionError, type Transport } from '../client.js'
import { responseBytesMax } from './session.js'

/** Each chunk of output costs a round trip to the thread pool. */
const chunkSize = 64 * 1024

/** Returns a transport that throws ConnectionError if a response is corrupt or decompresses to more than `bytesMax`. */
export function gzipTransport(inner: Transport, bytesMax: number = responseBytesMax): Transport {
  return {
    async request(request) {
      const response = await inner.request({ ...request, headers: { 'accept-encoding': 'gzip', ...request.headers } })
      const { 'content-encoding': encoding, 'content-length': _, ...headers } = response.headers
      if (encoding?.toLowerCase() !== 'gzip' || response.body.length === 0) return response
      return { status: response.status, headers, body: await decompress(response.body, bytesMax) }
    },
    stream: (request) => inner.stream(request),
    close: () => inner.close(),
  }
}

async function decompress(body: Uint8Array, bytesMax: number): Promise<Uint8Array> {
  try {
    return await promisify(gunzip)(body, { chunkSize, maxOutputLength: bytesMax })
  } catch (error) {
    const why = error instanceof RangeError ? `it is larger than ${bytesMax} bytes` : messageOf(error)
    throw new ConnectionError(`cannot decompress the response: ${why}`)
  }
}
