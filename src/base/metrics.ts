/**
 * Counters, gauges and histograms in the Prometheus text format. Hot paths can bind their labels once, after which an observation is only
 * an addition.
 */
import { NativeBuckets } from './native-buckets.js'

export type LabelValues = readonly string[]

type Read = () => Iterable<readonly [LabelValues, number]>

export interface Family {
  readonly name: string
  readonly type: 'counter' | 'gauge' | 'histogram'
  readonly help: string
  readonly labels: readonly string[]
  series(): Iterable<readonly [LabelValues, number | Distribution]>
}

/** The default buckets of Prometheus' client libraries, in seconds. */
export const defaultBuckets: readonly number[] = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]

/** The buckets of Kubernetes' latency histograms, in seconds. */
export const latencyBuckets: readonly number[] = [
  0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60,
]

export class Metrics {
  readonly #families = new Map<string, Family>()

  counter(name: string, help: string, labels: readonly string[] = []): Counter {
    return this.#add(new Counter(name, 'counter', help, labels))
  }

  gauge(name: string, help: string, labels: readonly string[] = []): Counter {
    return this.#add(new Counter(name, 'gauge', help, labels))
  }

  /** Registers a gauge that calls `read` on each scrape. */
  gaugeOf(name: string, help: string, labels: readonly string[], read: Read): void {
    this.#add({ name, type: 'gauge', help, labels, series: read })
  }

  /** Registers a counter that calls `read` on each scrape. */
  counterOf(name: string, help: string, labels: readonly string[], read: Read): void {
    this.#add({ name, type: 'counter', help, labels, series: read })
  }

  histogram(name: string, help: string, labels: readonly string[] = [], buckets: readonly number[] = latencyBuckets): Histogram {
    return this.#add(new Histogram(name, help, labels, buckets))
  }

  families(): Iterable<Family> {
    return this.#families.values()
  }

  /** The page that /metrics serves (text format 0.0.4). */
  text(): string {
    let page = ''
    for (const family of this.#families.values()) {
      page += `# HELP ${family.name} ${family.help}\n# TYPE ${family.name} ${family.type}\n`
      for (const [values, value] of family.series()) {
        const pairs = labelPairs(family.labels, values)
        page += typeof value === 'number' ? `${family.name}${inBraces(pairs)} ${value}\n` : histogramText(family.name, pairs, value)
      }
    }
    return page
  }

  #add<F extends Family>(family: F): F {
    if (this.#families.has(family.name)) throw new Error(`assertion failed: the metric ${family.name} is already registered`)
    this.#families.set(family.name, family)
    return family
  }
}

export class Counter implements Family {
  readonly #cells = new Map<string, { readonly values: LabelValues; value: number }>()

  constructor(
    readonly name: string,
    readonly type: 'counter' | 'gauge',
    readonly help: string,
    readonly labels: readonly string[],
  ) {}

  inc(values: LabelValues = [], by = 1): void {
    this.#cell(values).value += by
  }

  /** Returns a function that increments this series without looking up its labels each time. */
  of(values: LabelValues): () => void {
    let cell: { value: number } | undefined
    return () => {
      cell ??= this.#cell(values)
      cell.value++
    }
  }

  set(values: LabelValues, value: number): void {
    this.#cell(values).value = value
  }

  get(values: LabelValues = []): number {
    return this.#cell(values).value
  }

  /** Deletes the matching series. Discard the functions that `of` returned for them, which no longer have an effect. */
  forget(isGone: (values: LabelValues) => boolean): void {
    forgetCells(this.#cells, isGone)
  }

  *series(): Iterable<readonly [LabelValues, number]> {
    for (const { values, value } of this.#cells.values()) yield [values, value]
  }

  #cell(values: LabelValues): { value: number } {
    const key = values.join('\0')
    let cell = this.#cells.get(key)
    if (!cell) this.#cells.set(key, (cell = { values, value: 0 }))
    return cell
  }
}

export interface Distribution {
  readonly values: LabelValues
  /** The upper bounds of the classic buckets. */
  readonly bounds: readonly number[]
  readonly counts: Float64Array
  readonly native: NativeBuckets
  sum: number
  count: number
}

export class Histogram implements Family {
  readonly type = 'histogram'
  readonly #buckets: readonly number[]
  readonly #cells = new Map<string, Distribution>()

  constructor(
    readonly name: string,
    readonly help: string,
    readonly labels: readonly string[],
    buckets: readonly number[],
  ) {
    this.#buckets = buckets
  }

  observe(values: LabelValues, value: number): void {
    this.#observe(this.#cell(values), value)
  }

  /** Returns a function that observes into this series without looking up its labels each time. */
  of(values: LabelValues): (value: number) => void {
    let cell: Distribution | undefined
    return (value) => this.#observe((cell ??= this.#cell(values)), value)
  }

  forget(isGone: (values: LabelValues) => boolean): void {
    forgetCells(this.#cells, isGone)
  }

  #cell(values: LabelValues): Distribution {
    const key = values.join('\0')
    let cell = this.#cells.get(key)
    if (!cell) {
      const bounds = this.#buckets
      cell = { values, bounds, counts: new Float64Array(bounds.length), native: new NativeBuckets(), sum: 0, count: 0 }
      this.#cells.set(key, cell)
    }
    return cell
  }

  #observe(cell: Distribution, value: number): void {
    cell.sum += value
    cell.count++
    cell.native.observe(value)
    for (let i = 0; i < this.#buckets.length; i++) {
      if (value > (this.#buckets[i] as number)) continue
      cell.counts[i] = (cell.counts[i] as number) + 1
      return
    }
  }

  *series(): Iterable<readonly [LabelValues, Distribution]> {
    for (const cell of this.#cells.values()) yield [cell.values, cell]
  }
}

function histogramText(name: string, pairs: string, { bounds, counts, sum, count }: Distribution): string {
  // Unlike a template, `join` returns a flat string, which V8 copies into the page faster. Every bucket repeats this one.
  const bucket = [name, '_bucket{', pairs, pairs === '' ? 'le="' : ',le="'].join('')
  let text = ''
  let below = 0
  for (let i = 0; i < bounds.length; i++) {
    below += counts[i] as number
    text += `${bucket}${bounds[i]}"} ${below}\n`
  }
  const labels = inBraces(pairs)
  return `${text}${bucket}+Inf"} ${count}\n${name}_sum${labels} ${sum}\n${name}_count${labels} ${count}\n`
}

function forgetCells(cells: Map<string, { readonly values: LabelValues }>, isGone: (values: LabelValues) => boolean): void {
  for (const [key, { values }] of cells) if (isGone(values)) cells.delete(key)
}

function labelPairs(names: readonly string[], values: LabelValues): string {
  return names.map((name, i) => `${name}="${escapeLabel(values[i] ?? '')}"`).join(',')
}

function inBraces(pairs: string): string {
  return pairs === '' ? '' : `{${pairs}}`
}

const needsEscape = /[\\"\n]/

/** Escapes a label value for the text format. */
export function escapeLabel(value: string): string {
  return needsEscape.test(value) ? value.replace(/\\/g, '\\\\').replace(/"/g, '\\"').replace(/\n/g, '\\n') : value
}
