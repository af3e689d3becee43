/** gRPC's length-prefixed messages: chunk boundaries do not matter, and the messages are exactly the bytes that came in. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { frameMessage, MessageError, MessageReader } from '../../../../src/base/node/grpc/framing.js'
import { concatenated } from '../arbitraries.js'
import { attempt, chunksOf, rejected, type Target } from '../target.js'

function read(chunks: readonly Buffer[]) {
  const reader = new MessageReader(1024)
  return attempt(MessageError, () => chunks.flatMap((chunk) => reader.push(chunk)))
}

export const target: Target = {
  run(bytes) {
    const messages = read([bytes])
    assert.deepEqual(read(chunksOf(bytes)), messages)
    if (messages === rejected) return
    const framed = Buffer.concat(messages.map(frameMessage))
    assert.deepEqual(framed, bytes.subarray(0, framed.length))
    const rest = bytes.subarray(framed.length)
    assert.ok(rest.length < 5 || rest.length < 5 + rest.readUInt32BE(1), 'the reader held back a complete message')
  },
  valid: concatenated(fc.uint8Array({ maxLength: 40 }).map(frameMessage), 4),
}
