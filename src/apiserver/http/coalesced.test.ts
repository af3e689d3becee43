import { expect, it } from 'vitest'
import { Pieces } from '../rest/pieces.js'
import { borrowedPieces, coalesced } from './coalesced.js'

const copiesOf = (chunks) => Array.from(borrowedPieces(chunks), (piece) => Buffer.from(piece))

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
  for (const written of [[...coalesced(chunks)], copiesOf(chunks), copiesOf(chunks), copiesOf(chunks)]) {
    expect(Buffer.concat(written).toString() === expected).toBe(true)
    expect(written.map(({ length }) => length <= 512 * 1024)).toEqual([true, true, true, true])
  }
})

it('sends a response through one buffer, and shares the pieces of a repeated one', () => {
  const chunks = Array.from({ length: 20 }, (_, i) => Buffer.alloc(100_000, i))
  expect(new Set(Array.from(borrowedPieces(chunks), ({ buffer }) => buffer)).size).toBe(1)
  expect(new Set([...borrowedPieces(chunks), ...borrowedPieces(chunks)]).size).toBe(4)
})

it('never shares the pieces of a very long response, and makes them larger', () => {
  const chunks = Array(2_048).fill(Buffer.alloc(2 ** 16))
  for (const pieces of [[...borrowedPieces(chunks)], [...borrowedPieces(chunks)]]) {
    expect(pieces).toHaveLength(128)
    expect(new Set(pieces.map(({ buffer }) => buffer)).size).toBe(1)
  }
})
