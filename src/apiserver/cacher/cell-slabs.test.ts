import { expect, it, vi } from 'vitest'
import { asLine, layoutOf, withRevision } from './cell.js'
import { CellMemory } from './cell-memory.js'
import { CellSlabs, isSlab } from './cell-slabs.js'

const layout = layoutOf('Pod', 'v1')
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString()
const buffersOf = (cells: readonly { bytes: Uint8Array }[]): number => new Set(cells.map(({ bytes }) => bytes.buffer)).size

/** Fills a cache with objects of 10 KB. */
function fill(count: number) {
  const cache = { bytes: count * 10_000 }
  const slabs = new CellSlabs(new CellMemory(), cache)
  const cells = Array.from({ length: count }, (_, i) => {
    const value = Buffer.from(`{"kind":"Pod","apiVersion":"v1","metadata":{"name":"${String(i).padEnd(10_000, 'x')}"}}`)
    return { bytes: withRevision(layout, value, i + 1, (size) => slabs.allocate(size)) }
  })
  return { cache, slabs, cells }
}

it('gives a small cache no slab', () => {
  expect(fill(100).cells.some(({ bytes }) => isSlab(bytes.buffer))).toBe(false)
})

it('moves the survivors out of sparse slabs, and leaves their old bytes intact', () => {
  const { slabs, cells } = fill(2_000)
  const survivors = cells.filter((_, i) => i % 50 === 0)
  const before = survivors.map(({ bytes }) => bytes)
  const lines = before.map((bytes) => `${textOf(bytes)}\n`)
  expect(buffersOf(survivors)).toBe(10)
  slabs.release(19_600_000, () => survivors)
  expect(buffersOf(survivors)).toBeLessThanOrEqual(2)
  expect(survivors.map(({ bytes }) => textOf(asLine(bytes)))).toEqual(lines)
  expect(before.map((bytes) => textOf(asLine(bytes)))).toEqual(lines)
  expect(survivors.every(({ bytes }) => asLine(bytes).buffer === bytes.buffer)).toBe(true)
})

it('leaves full slabs alone', () => {
  const { cache, slabs, cells } = fill(2_000)
  const before = cells.map(({ bytes }) => bytes)
  slabs.release(cache.bytes, () => cells)
  expect(cells.every(({ bytes }, i) => bytes === before[i])).toBe(true)
})

it('copies a line out of a buffer that others write to', () => {
  const pool = Buffer.from('{}\n...')
  expect(asLine(pool.subarray(0, 2)).buffer).not.toBe(pool.buffer)
})

const mebibyte = 2 ** 20

it.each([
  [4 * mebibyte - 1, 100, false],
  [4 * mebibyte, 100, true],
  [4 * mebibyte, mebibyte, true],
  [4 * mebibyte, mebibyte + 1, false],
])('decides in a cache of %i bytes whether a cell of %i goes in a slab', (bytes, size, expected) => {
  expect(isSlab(new CellSlabs(new CellMemory(), { bytes }).allocate(size).buffer)).toBe(expected)
})

it('fills a slab to its last byte', () => {
  const slabs = new CellSlabs(new CellMemory(), { bytes: 4 * mebibyte })
  const cells = [mebibyte, mebibyte, 1].map((size) => ({ bytes: slabs.allocate(size) }))
  expect([buffersOf(cells.slice(0, 2)), buffersOf(cells)]).toEqual([1, 2])
})

it.each([
  [4 * mebibyte, 2 * mebibyte],
  [40 * mebibyte, 10 * mebibyte],
])('searches a cache of %i bytes each time that %i have been released, if it has a slab', (bytes, released) => {
  const slabs = new CellSlabs(new CellMemory(), { bytes })
  const cellsInUse = vi.fn(() => [])
  slabs.release(released, cellsInUse)
  slabs.allocate(1)
  for (const searches of [0, 1]) {
    slabs.release(released - 1, cellsInUse)
    expect(cellsInUse).toHaveBeenCalledTimes(searches)
    slabs.release(1, cellsInUse)
    expect(cellsInUse).toHaveBeenCalledTimes(searches + 1)
  }
})
