import { expect, test } from 'vitest'
import { metricsAsProtobuf } from './metrics-protobuf.js'
import { Metrics } from './metrics.js'
import { NativeBuckets } from './native-buckets.js'
import { int, message, nested, packedInts, repeated, string } from './proto-messages.js'
import { ProtoReader } from './protowire.js'

const histogram = message({
  count: int(1),
  buckets: repeated(3, message({ count: int(1) })),
  schema: int(5),
  zeroCount: int(7),
  spans: repeated(12, message({ offset: int(1), length: int(2) })),
  deltas: packedInts(13),
})
const metric = message({ labels: repeated(1, message({ name: string(1), value: string(2) })), histogram: nested(7, histogram) })
const family = message({ name: string(1), type: int(3), metrics: repeated(4, metric) })

test('encodes classic and native buckets, and omits families without series', () => {
  const metrics = new Metrics()
  metrics.counter('unused_total', 'Unused.')
  const seconds = metrics.histogram('seconds', 'Durations.', ['verb'], [0.5, 1])
  for (const value of [0, 0.5, 0.5, 1, 1.05]) seconds.observe(['GET'], value)
  const reader = new ProtoReader(metricsAsProtobuf(metrics))
  const zigZag = (value: number): number => (value << 1) ^ (value >> 31)
  expect(family.decode(reader.bytes())).toEqual({
    name: 'seconds',
    type: 4,
    metrics: [
      {
        labels: [{ name: 'verb', value: 'GET' }],
        histogram: {
          count: 5,
          buckets: [{ count: 3 }, { count: 4 }],
          schema: zigZag(3),
          zeroCount: 1,
          spans: [
            { offset: zigZag(-8), length: 1 },
            { offset: zigZag(7), length: 2 },
          ],
          deltas: [2, -1, 0].map(zigZag),
        },
      },
    ],
  })
  expect(reader.done).toBe(true)
})

test('halves the resolution of a native histogram that exceeds 160 buckets', () => {
  const buckets = new NativeBuckets()
  for (let index = 1; index <= 161; index++) buckets.observe(2 ** ((index - 0.5) / 8))
  expect(buckets.schema).toBe(2)
  expect(buckets.populated()).toEqual([...Array.from({ length: 80 }, (_, i) => [i + 1, 2]), [81, 1]])
})
