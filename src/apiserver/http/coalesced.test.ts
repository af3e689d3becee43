import { expect, it } from 'vitest'
import { Pieces } from '../rest/pieces.js'
import { borrowBuffer, coalesced, piecesIn, returnBuffer } from './coalesced.js'

const copiesOf = (chunks) => Array.from(piecesIn(borrowBuffer(2 ** 21), chunks), (piece) => Buffer.from(piece))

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
  for (const written of [[...coalesced(chunks)], copiesOf(chunks)]) {
    expect(Buffer.concat(written).toString() === expected).toBe(true)
    expect(written.map(({ length }) => length <= 512 * 1024)).toEqual([true, true, true, true])
  }
})

it('lends a buffer to one response at a time', () => {
  const first = borrowBuffer(100_000)
  expect(borrowBuffer(100_000) === first).toBe(false)
  returnBuffer(first)
  expect(borrowBuffer(200_000) === first).toBe(false)
  expect(borrowBuffer(50_000) === first).toBe(true)
  expect(borrowBuffer(50_000) === first).toBe(false)
})

it.each([
  [1_000, 1_000],
  [2 ** 20, 2 ** 19],
  [2 ** 27, 2 ** 20],
  [2 ** 30, 2 ** 22],
])('joins a response of %i bytes in pieces of %i', (responseBytes, pieceBytes) => {
  expect(borrowBuffer(responseBytes).length).toBe(pieceBytes)
})
