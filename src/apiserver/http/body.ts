import type { Readable } from 'node:stream'
import { badRequest, tooLarge } from '../../api/status.js'
import { Turnstile } from './turnstile.js'

/** All servers in the process share one turnstile, because they share the event loop. */
const turnstile = new Turnstile()

/** Reads the whole body. As soon as it exceeds `maxBytes`, this rejects and discards the rest. */
export function readBody(stream: Readable, maxBytes: number): Promise<Uint8Array> {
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
    stream.on('end', () => {
      turnstile.pass(() => resolve(chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks, size)))
    })
    stream.on('error', (error) => reject(badRequest(`cannot read the request body: ${error.message}`)))
    stream.on('aborted', () => reject(badRequest('the request body is incomplete')))
  })
}
