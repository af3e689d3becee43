import { expect, it } from 'vitest'
import { Pieces } from '../rest/pieces.js'
import { coalesced, throughOneBuffer } from './coalesced.js'

it('writes a long response of text and bytes unchanged, in few pieces of bounded size', () => {
  const pieces = new Pieces()
  let expected = ''
  for (let i = 0; i < 1_000; i++) {
    const [text, bytes] = [`ä${i}`.repeat(i % 100), String(i % 10).repeat(i * 3)]
    pieces.text(text)
    pieces.add(Buffer.from(bytes))
    expected += text + bytes
  }
  const chunks = pieces.finish()
  for (const written of [[...coalesced(chunks)], [...coalesced(chunks)]]) {
    expect(Buffer.concat(written).toString() === expected).toBe(true)
    expect(written.map(({ length }) => length <= 512 * 1024)).toEqual([true, true, true, true])
  }
})

it('copies chunks of any size through one buffer, in order', () => {
  const chunks = [3, 0, 2 ** 21, 2 ** 21, 5 * 2 ** 20, 1, 2 ** 22, 7].map((size, i) => Buffer.alloc(size, i))
  const buffers = new Set()
  const copies = Array.from(throughOneBuffer(chunks), (piece) => {
    if (!chunks.includes(piece)) buffers.add(piece.buffer)
    return Buffer.from(piece)
  })
  expect(Buffer.concat(copies).equals(Buffer.concat(chunks))).toBe(true)
  expect(buffers.size).toBe(1)
})
