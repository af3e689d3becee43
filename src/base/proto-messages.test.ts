import { expect, it } from 'vitest'
import { bytes, id64, message } from './proto-messages.js'

const sample = message({ data: bytes(1), unsigned: id64(2, 'uint64'), signed: id64(3) })

it('reads IDs of every length exactly', () => {
  for (let bits = 1n; bits <= 64n; bits++) {
    for (const id of [2n ** bits - 1n, 2n ** (bits - 1n)]) {
      const ids = { unsigned: String(id), signed: String(BigInt.asIntN(64, id)) }
      expect(sample.decode(sample.encode(ids))).toMatchObject(ids)
    }
  }
})

it('keeps messages apart, also after one that failed halfway', () => {
  const first = sample.encode({ data: Uint8Array.of(1) })
  expect(() => sample.encode({ data: Uint8Array.of(2), signed: 'no number' })).toThrow()
  expect([...sample.encode({ data: Uint8Array.of(3) })]).toEqual([10, 1, 3])
  expect([...first]).toEqual([10, 1, 1])
})
