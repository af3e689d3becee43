import { describe, expect, it } from 'vitest'
import { deal, Queues } from './queues.js'

describe('queues of a priority level', () => {
  it('are dealt deterministically in hands without duplicates', () => {
    const hands = Array.from({ length: 200 }, (_, flow) => deal(`flow ${flow}`, 16, 4))
    for (const hand of hands) expect(new Set(hand).size).toBe(4)
    expect(new Set(hands.flat())).toEqual(new Set(Array.from({ length: 16 }, (_, card) => card)))
    expect(deal('flow 7', 16, 4)).toEqual(hands[7])
    expect(deal('all', 3, 8)).toHaveLength(3)
  })

  it('interleave a light flow with a heavy one', () => {
    const queues = new Queues<{ seats: number; flow: string }>({ queues: 64, handSize: 1, queueLengthLimit: 50 })
    for (let i = 0; i < 40; i++) queues.enqueue('loud', { seats: 1, flow: 'loud' })
    const serve = (count: number) =>
      Array.from({ length: count }, () => queues.take(queues.next() as NonNullable<ReturnType<typeof queues.next>>).flow)
    serve(10)
    for (let i = 0; i < 5; i++) queues.enqueue('quiet', { seats: 1, flow: 'quiet' })
    expect(serve(10).filter((flow) => flow === 'quiet')).toHaveLength(5)
  })

  it('reject requests when full, and drop canceled ones', () => {
    const queues = new Queues<{ seats: number }>({ queues: 1, handSize: 1, queueLengthLimit: 1 })
    const one = { seats: 1 }
    const queue = queues.enqueue('a', one)
    expect(queues.enqueue('b', { seats: 1 })).toBeUndefined()
    if (queue) queues.drop(queue, one)
    expect([queues.length, queues.next()]).toEqual([0, undefined])
  })
})
