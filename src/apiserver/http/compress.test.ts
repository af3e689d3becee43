import { gunzipSync } from 'node:zlib'
import { expect, it } from 'vitest'
import type { Responder } from '../handler.js'
import { compressing } from './compress.js'

interface Sent {
  readonly isStreamed: boolean
  readonly text: string
}

/** With `disconnects`, the client goes away before it has read anything. */
function send(chunks: readonly Uint8Array[], disconnects = false): Promise<Sent | undefined> {
  return new Promise((resolve) => {
    const finish = (isStreamed: boolean, body: readonly Uint8Array[]): void =>
      resolve({ isStreamed, text: gunzipSync(Buffer.concat(body)).toString() })
    const written: Uint8Array[] = []
    const responder: Responder = {
      respond: (_status, _headers, body) => finish(false, body),
      stream: () => ({
        write: (chunk) => written.push(chunk) > 0,
        drained: () => Promise.resolve(),
        end: () => finish(true, written),
        onClose(close) {
          if (!disconnects) return
          close()
          setImmediate(() => resolve(undefined))
        },
      }),
    }
    compressing(responder, 'GET', 'gzip').respond(200, {}, chunks)
  })
}

const text = 'item,'.repeat(200_000)

it('reuses the compressed form of a body that was sent twice, and only of that body', async () => {
  const chunks = [Buffer.from(text)]
  expect(await send(chunks)).toEqual({ isStreamed: true, text })
  expect(await send(chunks)).toEqual({ isStreamed: true, text })
  expect(await send(chunks)).toEqual({ isStreamed: false, text })
  expect(await send([...chunks, Buffer.from('end')])).toEqual({ isStreamed: true, text: `${text}end` })
})

it('does not reuse the output for a client that disconnected', async () => {
  const chunks = [Buffer.from(text)]
  await send(chunks)
  await send(chunks, true)
  expect(await send(chunks)).toEqual({ isStreamed: true, text })
})
