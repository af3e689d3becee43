import type { Readable } from 'node:stream'
import { badRequest, tooLarge } from '../../api/status.js'
import { Turnstile } from './turnstile.js'

/** All servers in the process share one turnstile, because they share the event loop. */
const turnstile = new Turnstile()

/** Reads the whole body. As soon as it exceeds `maxBytes`, this rejects and discards the rest. */
export function readBody(stream: Readable, maxBytes: number, connection: object): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = []
    let size = 0
    stream.on('data', (chunk: Buffer) => {
      size += chunk.length
      if (size > maxBytes) {
        stream.removeAllListeners('data')
        stream.resume()
        reject(tooLarge(`limit is ${maxBytes}`))
        return
      }
      chunks.push(chunk)
    })
    const onError = (error: Error): void => reject(badRequest(`cannot read the request body: ${error.message}`))
    const onAborted = (): void => reject(badRequest('the request body is incomplete'))
    stream.once('end', () => {
      // Node.js keeps a closed HTTP/2 stream until a full garbage collection, and these listeners would keep the body with it.
      stream.removeAllListeners('data').off('error', onError).off('aborted', onAborted)
      turnstile.pass(() => resolve(chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks, size)), connection)
    })
    stream.on('error', onError).on('aborted', onAborted)
  })
}
