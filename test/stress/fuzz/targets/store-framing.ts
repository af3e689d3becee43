/** Frames between an API server and the embedded store: chunk boundaries do not matter, and frames round-trip. */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { type Frame, FrameReader, Outgoing } from '../../../../src/storage/framed/frame.js'
import { attempt, chunksOf, rejected, type Target } from '../target.js'

function read(chunks: readonly Buffer[]) {
  const reader = new FrameReader()
  // A header that is not JSON gives a SyntaxError. Both ends close the connection on any error.
  return attempt(/^(Error: invalid frame|SyntaxError)/, () => chunks.flatMap((chunk) => reader.push(chunk)))
}

function write(frames: readonly Frame[]): Buffer {
  const outgoing = new Outgoing()
  for (const { header, payload } of frames) outgoing.add(header, [payload])
  return outgoing.take()
}

const frame = fc.record({ header: fc.jsonValue({ maxDepth: 1 }), payload: fc.uint8Array().map((bytes) => Buffer.from(bytes)) })

export const target: Target = {
  run(bytes) {
    const frames = read([bytes])
    assert.deepEqual(read(chunksOf(bytes)), frames)
    if (frames !== rejected) assert.equal(JSON.stringify(read([write(frames)])), JSON.stringify(frames))
  },
  valid: fc.array(frame, { minLength: 1, maxLength: 3 }).map(write),
}
