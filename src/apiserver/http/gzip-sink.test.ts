import { constants, gunzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { gzipSink } from './gzip-sink.js'

test('compresses the initial events, and makes every event readable before the watch ends', () => {
  const sent: Uint8Array[] = []
  const sink = gzipSink({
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
  const writeBulk = (texts: string[]): void => {
    written += texts.join('')
    sink.writeBulk(texts.map((text) => Buffer.from(text)))
  }
  writeBulk(['a short ', 'batch'])
  writeBulk(Array.from({ length: 10_000 }, (_, i) => `{"type":"ADDED","object":{"metadata":{"name":"pod-${i}"}}}\n`))
  writeBulk(['before', 'larger than the buffer'.repeat(20_000), 'after'])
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
