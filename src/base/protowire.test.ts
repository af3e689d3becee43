import { expect, it } from 'vitest'
import { ProtoReader, ProtoWriter } from './protowire.js'

it('keeps a short message that ends just before the buffer must grow', () => {
  for (let padding = 0; padding < 2100; padding++) {
    const writer = new ProtoWriter()
    writer.raw(new Uint8Array(padding))
    writer.message(() => writer.raw(Uint8Array.of(16, 1)))
    expect([...new ProtoReader(writer.finish().subarray(padding)).bytes()]).toEqual([16, 1])
  }
})
