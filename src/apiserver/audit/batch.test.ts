import { describe, expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { type BatchOptions, batchSink } from './batch.js'
import type { AuditEvent } from './event.js'
import { truncated } from './truncate.js'

const event = (id: string, more: Partial<AuditEvent> = {}) => ({ auditID: id, ...more }) as AuditEvent

function batched(more: Partial<BatchOptions> = {}) {
  const clock = new VirtualClock()
  const sent: string[][] = []
  const dropped: string[] = []
  const sink = batchSink({
    clock,
    bufferSize: 5,
    maxBatchSize: 2,
    maxWaitMs: 1_000,
    dropped: (count, why) => dropped.push(`${count} ${why}`),
    send: async (events) => void sent.push(events.map(({ auditID }) => auditID)),
    ...more,
  })
  const write = (...ids: string[]) => void sink.write(ids.map((id) => event(id)))
  return { clock, sent, dropped, sink, write }
}

describe('batches of audit events', () => {
  it('are sent when full or after the maximum wait', async () => {
    const { clock, sent, write } = batched()
    write('a')
    await clock.advance(999)
    expect(sent).toEqual([])
    await clock.advance(1)
    write('b', 'c')
    await clock.advance(0)
    expect(sent).toEqual([['a'], ['b', 'c']])
  })

  it('are throttled', async () => {
    const { clock, sent, write } = batched({ maxBatchSize: 1, throttle: { qps: 1, burst: 2 } })
    write('a', 'b', 'c', 'd')
    await clock.advance(0)
    expect(sent).toHaveLength(2)
    await clock.advance(1_000)
    expect(sent).toHaveLength(3)
    await clock.advance(1_000)
    expect(sent).toHaveLength(4)
  })

  it('report events dropped by a full buffer or a failed backend', async () => {
    const { clock, dropped, write } = batched({
      maxBatchSize: 10,
      send: async () => {
        throw new Error('nobody is there')
      },
    })
    write('a', 'b', 'c', 'd', 'e', 'f')
    await clock.advance(1_000)
    expect(dropped).toEqual(['1 audit buffer queue blocked', '5 nobody is there'])
  })

  it('are flushed on close', async () => {
    const { sent, sink, write } = batched()
    write('a')
    await sink.close()
    expect(sent).toEqual([['a']])
  })
})

describe('events that are too large', () => {
  it('lose their objects, and are dropped if still too large', () => {
    const { clock, sink, sent, dropped } = batched({ maxBatchSize: 1 })
    const small = truncated(sink, 200, (count, why) => dropped.push(`${count} ${why}`))
    void small.write([event('a', { requestObject: 'x'.repeat(300) }), event('b', { requestURI: 'x'.repeat(300) }), event('c')])
    return clock.advance(0).then(() => {
      expect(sent.flat()).toEqual(['a', 'c'])
      expect(dropped).toEqual(['1 the event is too large even without its request and response objects'])
    })
  })
})
