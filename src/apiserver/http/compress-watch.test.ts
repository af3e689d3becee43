import { constants, gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { gzipWatch } from './compress-watch.js'

test('compresses the initial events, and makes every event readable before the watch ends', async () => {
  const sent: Uint8Array[] = []
  const sink = gzipWatch({
    write: (chunk) => sent.push(chunk) > 0,
    drained: async () => undefined,
    end: () => undefined,
    onClose: () => undefined,
  })
  let written = ''
  const write = (text: string): void => {
    written += text
    sink.write(Buffer.from(text))
  }
  const readSoFar = (): string => gunzipSync(Buffer.concat(sent), { finishFlush: constants.Z_SYNC_FLUSH }).toString()
  for (let i = 0; i < 3_000; i++) write(`{"type":"ADDED","object":{"metadata":{"name":"pod-${i}"}}}\n`)
  await Promise.resolve()
  expect(readSoFar()).toBe(written)
  expect(Buffer.concat(sent).length).toBeLessThan(written.length / 5)
  write('{"type":"BOOKMARK","object":{"metadata":{"annotations":{"k8s.io/initial-events-end":"true"}}}}\n')
  for (const length of [1, 0xffff, 200_000]) {
    write('x'.repeat(length))
    expect(readSoFar()).toBe(written)
  }
  sink.end()
  // This also verifies the checksum and the length in the trailer.
  expect(gunzipSync(Buffer.concat(sent)).toString()).toBe(written)
})
