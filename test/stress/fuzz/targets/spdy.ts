/** SPDY connections: no input makes the data handler throw, chunk boundaries do not matter, and every stream ends exactly once. */
import assert from 'node:assert/strict'
import { Duplex } from 'node:stream'
import { constants, deflateRawSync } from 'node:zlib'
import fc from 'fast-check'
import { SpdyConnection } from '../../../../src/kubelet/runtimes/cri/streaming/spdy.js'
import { headerBlock } from '../../../../src/kubelet/runtimes/cri/streaming/spdy-headers.js'
import { concatenated, oneOf } from '../arbitraries.js'
import { chunksOf, type Target } from '../target.js'

/** Feeds the chunks to a connection, closes it, and returns what each accepted stream received. */
function receive(chunks: readonly Buffer[]) {
  const socket = new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() })
  const streams: { headers: ReadonlyMap<string, string>; data: string; ends: number }[] = []
  new SpdyConnection(socket, new Uint8Array(), (headers) => {
    const stream = { headers, data: '', ends: 0 }
    streams.push(stream)
    return { data: (chunk) => void (stream.data += Buffer.from(chunk).toString('hex')), end: () => void stream.ends++ }
  })
  for (const chunk of chunks) if (!socket.destroyed) socket.emit('data', chunk)
  socket.emit('close')
  return streams
}

function frame(first: number, flags: number, body: Uint8Array): Buffer {
  const head = Buffer.alloc(8)
  head.writeUInt32BE(first)
  head.writeUInt32BE(flags * 2 ** 24 + body.length, 4)
  return Buffer.concat([head, body])
}

const control = (type: number, flags: number, id: number, rest: Uint8Array) =>
  frame(0x8003_0000 + type, flags, Buffer.concat([Uint8Array.of(0, 0, 0, id), rest]))

/** Level 0 stores the headers as they are, so that mutations reach them. Only a connection's first block has a zlib header. */
function synStream(id: number, streamType: string, level = 0): Buffer {
  const block = deflateRawSync(headerBlock({ streamType }), { level, finishFlush: constants.Z_SYNC_FLUSH })
  return control(1, 0, id, Buffer.concat([Buffer.alloc(6), Buffer.from(id === 1 ? '789c' : '', 'hex'), block]))
}

const id = fc.constantFrom(1, 3, 5)
const later = fc.oneof(
  fc.tuple(id, fc.nat(1), fc.uint8Array()).map((parts) => frame(...parts)),
  fc.tuple(fc.constantFrom(2, 3, 4, 6, 7, 8, 9), fc.nat(1), id, fc.uint8Array({ maxLength: 4 })).map((parts) => control(...parts)),
  fc.tuple(fc.constantFrom(3, 5), oneOf('data error'), fc.nat(1)).map((parts) => synStream(...parts)),
)

export const target: Target = {
  run(bytes) {
    const streams = receive([bytes])
    assert.deepEqual(receive(chunksOf(bytes)), streams)
    for (const { ends } of streams) assert.equal(ends, 1)
  },
  valid: concatenated(later, 5).map((frames) => Buffer.concat([synStream(1, 'error'), frames])),
  findings: {
    'a stream that is opened twice': Buffer.concat([synStream(1, 'error'), synStream(3, 'data'), synStream(3, 'data')]),
    'a stream that follows an unreadable header block': Buffer.concat([synStream(3, 'data'), synStream(5, 'data')]),
  },
}
