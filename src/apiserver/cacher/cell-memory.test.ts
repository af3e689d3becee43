import { expect, it } from 'vitest'
import { asLine, atRevision, cellOfObject, layoutOf, peekObject, withRevision } from './cell.js'
import { CellMemory } from './cell-memory.js'

it.each([
  [60, 1],
  [64, 1 / 2],
  [600, 1 / 10],
])('lets V8 count a share of the bytes that shrinks with the largest cache (%i MiB)', (cacheMiB, share) => {
  const memory = new CellMemory()
  const caches = [{ bytes: cacheMiB * 2 ** 20 }, { bytes: 1_000 }]
  const allocated = Array.from({ length: 4_000 }, (_, i) => memory.allocate(1_000 + (i % 7) * 500, caches[i % 2]))
  const sizeOf = (buffers) => buffers.reduce((sum, { length }) => sum + length, 0)
  expect(sizeOf(allocated.filter(({ buffer }) => buffer instanceof ArrayBuffer)) / sizeOf(allocated)).toBeCloseTo(share, 2)
})

it('reads a cell whose bytes are in a SharedArrayBuffer', () => {
  const layout = layoutOf('Pod', 'v1')
  const value = Buffer.from('{"kind":"Pod","apiVersion":"v1","metadata":{"name":"ä"}}')
  const bytes = withRevision(layout, value, 7, (size) => new Uint8Array(new SharedArrayBuffer(size)))
  const cell = cellOfObject(layout, 'ä', bytes, 7, { metadata: {} })
  expect(peekObject(cell).metadata).toEqual({ name: 'ä', resourceVersion: '7' })
  expect(Buffer.from(asLine(bytes)).toString()).toMatch(/"name":"ä"}}\n$/)
  expect(JSON.parse(Buffer.from(atRevision(layout, cell, 8))).metadata.resourceVersion).toBe('8')
})
