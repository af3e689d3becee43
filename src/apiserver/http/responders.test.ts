import type { ServerHttp2Stream } from 'node:http2'
import { PassThrough } from 'node:stream'
import { describe, expect, it } from 'vitest'
import { streamResponder } from './responders.js'

describe('a streaming response', () => {
  const large = new Uint8Array(2 ** 20)
  const begin = () => {
    const stream = Object.assign(new PassThrough(), { respond: () => undefined })
    return { stream, sink: streamResponder(stream as unknown as ServerHttp2Stream, 'id').stream(200, {}) }
  }

  it('applies backpressure only when the client is far behind', async () => {
    const { stream, sink } = begin()
    expect(sink.write(large.subarray(0, 2 ** 17))).toBe(true)
    expect(sink.write(large)).toBe(false)
    const drained = sink.drained()
    stream.resume()
    await drained
    expect(sink.write(large.subarray(0, 1))).toBe(true)
  })

  it('leaves no listeners behind, however often it waits', async () => {
    const { stream, sink } = begin()
    const listeners = () => stream.listenerCount('close') + stream.listenerCount('drain')
    const before = listeners()
    for (let i = 0; i < 3; i++) {
      expect(sink.write(large)).toBe(false)
      const drained = sink.drained()
      stream.resume()
      await drained
      stream.pause()
    }
    expect(listeners()).toBe(before)
  })

  it('rejects drained() when the client disconnects', async () => {
    const { stream, sink } = begin()
    expect(sink.write(large)).toBe(false)
    const drained = sink.drained()
    stream.destroy()
    await expect(drained).rejects.toThrow('the client closed the connection')
    await expect(sink.drained()).rejects.toThrow('the client closed the connection')
    expect(sink.write(large)).toBe(true)
  })
})
