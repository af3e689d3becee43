/**
 * Encodes metrics as length-delimited `io.prometheus.client.MetricFamily` messages, the only format that carries native histograms. The
 * schema is proto2, so fields are written even when they are zero.
 */
import type { Distribution, LabelValues, Metrics } from './metrics.js'
import { type NativeBuckets, zeroThreshold } from './native-buckets.js'
import { ProtoWriter, wire } from './protowire.js'

const typeNumbers = { counter: 0, gauge: 1, histogram: 4 }
/** The field of the Metric message that holds the value. */
const valueFields = { gauge: 2, counter: 3, histogram: 7 }

export function metricsAsProtobuf(metrics: Metrics): Uint8Array {
  const out = new FieldWriter()
  for (const family of metrics.families()) {
    const series = [...family.series()]
    // Prometheus rejects a family without metrics.
    if (series.length === 0) continue
    out.message(() => {
      out.stringField(1, family.name)
      out.stringField(2, family.help)
      out.varintField(3, typeNumbers[family.type])
      for (const [values, value] of series)
        out.messageField(4, () => {
          writeLabels(out, family.labels, values)
          out.messageField(valueFields[family.type], () =>
            typeof value === 'number' ? out.doubleField(1, value) : writeHistogram(out, value),
          )
        })
    })
  }
  return out.finish()
}

function writeLabels(out: FieldWriter, names: readonly string[], values: LabelValues): void {
  for (const [i, name] of names.entries())
    out.messageField(1, () => {
      out.stringField(1, name)
      out.stringField(2, values[i] ?? '')
    })
}

function writeHistogram(out: FieldWriter, { count, sum, bounds, counts, native }: Distribution): void {
  out.varintField(1, count)
  out.doubleField(2, sum)
  let cumulative = 0
  for (const [i, bound] of bounds.entries())
    out.messageField(3, () => {
      cumulative += counts[i] as number
      out.varintField(1, cumulative)
      out.doubleField(2, bound)
    })
  writeNativeBuckets(out, native)
}

/** A span is a run of adjacent buckets, and its offset is the gap before it. Each count is written as the difference from the previous one. */
function writeNativeBuckets(out: FieldWriter, native: NativeBuckets): void {
  out.signedField(5, native.schema)
  out.doubleField(6, zeroThreshold)
  out.varintField(7, native.zeroCount)
  const buckets = native.populated()
  const spans: { readonly offset: number; length: number }[] = []
  let next = 0
  for (const [index] of buckets) {
    const span = spans.at(-1)
    if (span && index === next) span.length++
    else spans.push({ offset: index - next, length: 1 })
    next = index + 1
  }
  for (const { offset, length } of spans)
    out.messageField(12, () => {
      out.signedField(1, offset)
      out.varintField(2, length)
    })
  for (const [i, [, count]] of buckets.entries()) out.signedField(13, count - (buckets[i - 1]?.[1] ?? 0))
}

class FieldWriter extends ProtoWriter {
  varintField(field: number, value: number): void {
    this.tag(field, wire.varint)
    this.varint(value)
  }

  /** Writes a sint32 or sint64, which have the ZigZag encoding. */
  signedField(field: number, value: number): void {
    this.varintField(field, value < 0 ? -2 * value - 1 : 2 * value)
  }

  doubleField(field: number, value: number): void {
    this.tag(field, wire.fixed64)
    this.double(value)
  }

  stringField(field: number, value: string): void {
    this.tag(field, wire.bytes)
    this.string(value)
  }

  messageField(field: number, write: () => void): void {
    this.tag(field, wire.bytes)
    this.message(write)
  }
}
