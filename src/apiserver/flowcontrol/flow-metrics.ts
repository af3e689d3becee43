/** The API Priority and Fairness metrics, under upstream's names. */
import type { Counter, Histogram, Metrics } from '../../base/metrics.js'
import type { LevelState } from './level-state.js'
import type { RejectReason } from './priority-level.js'

const flowLabels = ['flow_schema', 'priority_level']
const executionBuckets = [0, 0.005, 0.02, 0.05, 0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30]
const lengthBuckets = [0, 10, 25, 50, 100, 250, 500, 1000]
const seatBuckets = [1, 2, 4, 10]

/** Records the metrics of one FlowSchema. For a request that is not queued, this costs only a few additions. */
export interface FlowMeasures {
  /** Records an enqueue, or a dequeue if `seats` is negative. `length` is the number of requests waiting at the level. */
  queued(seats: number, length?: number): void
  began(seats: number, waitedSeconds: number): void
  ended(seats: number, seconds: number, isWatch: boolean): void
  refused(why: RejectReason, waitedSeconds: number): void
}

interface FlowCounts {
  executing: number
  executingSeats: number
  queued: number
  queuedSeats: number
  dispatched: number
}

type Read = (state: LevelState) => number

const ofLevels: readonly (readonly [name: string, help: string, read: Read])[] = [
  ['nominal_limit_seats', 'Number of seats that the priority level gets from its concurrency shares.', ({ nominal }) => nominal],
  ['lower_limit_seats', 'Number of seats that the priority level never lends to other levels.', ({ least }) => least],
  [
    'upper_limit_seats',
    'Maximum number of seats that the priority level can have, including borrowed seats. 0 if unlimited.',
    ({ most }) => (Number.isFinite(most) ? most : 0),
  ],
  ['current_limit_seats', 'Number of seats that the priority level currently has.', ({ level }) => level.limit],
  ['demand_seats_high_watermark', 'Peak demand for seats during the last adjustment period.', ({ lastDemand }) => lastDemand.peak],
  ['demand_seats_average', 'Average demand for seats during the last adjustment period.', ({ lastDemand }) => lastDemand.average],
  [
    'demand_seats_stdev',
    'Standard deviation of the demand for seats during the last adjustment period.',
    ({ lastDemand }) => lastDemand.deviation,
  ],
  ['demand_seats_smoothed', 'Demand for seats, smoothed over recent adjustment periods.', ({ smoothedDemand }) => smoothedDemand],
  ['current_r', 'Virtual time of the priority level, in seat-seconds.', ({ level }) => level.virtualTime],
]

export class FlowMetrics {
  readonly #figures = new Map<string, { readonly labels: readonly [string, string]; readonly figures: FlowCounts }>()
  readonly #waits: Histogram
  readonly #executions: Histogram
  readonly #lengths: Histogram
  readonly #seats: Histogram
  readonly #rejected: Counter

  constructor(metrics: Metrics, levels: () => readonly LevelState[], { fairFraction }: { fairFraction: () => number }) {
    const name = (rest: string) => `apiserver_flowcontrol_${rest}`
    for (const [rest, help, read] of ofLevels)
      metrics.gaugeOf(name(rest), help, ['priority_level'], () => levels().map((state) => [[state.level.name], read(state)]))
    metrics.gaugeOf(name('seat_fair_frac'), 'Fraction of its target number of seats that each priority level receives.', [], () => [
      [[], fairFraction()],
    ])
    const ofFlows = (read: (figures: FlowCounts) => number) => () =>
      [...this.#figures.values()].map(({ labels, figures }) => [labels, read(figures)] as const)
    metrics.gaugeOf(
      name('current_executing_requests'),
      'Number of requests that are executing.',
      flowLabels,
      ofFlows(({ executing }) => executing),
    )
    metrics.gaugeOf(
      name('current_executing_seats'),
      'Number of seats occupied by executing requests.',
      flowLabels,
      ofFlows((each) => each.executingSeats),
    )
    metrics.gaugeOf(
      name('current_inqueue_requests'),
      'Number of requests that are waiting in a queue.',
      flowLabels,
      ofFlows(({ queued }) => queued),
    )
    metrics.gaugeOf(
      name('current_inqueue_seats'),
      'Number of seats needed by queued requests.',
      flowLabels,
      ofFlows((each) => each.queuedSeats),
    )
    metrics.counterOf(
      name('dispatched_requests_total'),
      'Number of requests that API Priority and Fairness allowed to execute.',
      flowLabels,
      ofFlows((each) => each.dispatched),
    )
    this.#rejected = metrics.counter(name('rejected_requests_total'), 'Number of requests that API Priority and Fairness rejected.', [
      ...flowLabels,
      'reason',
    ])
    const histogram = (rest: string, help: string, labels: readonly string[], buckets: readonly number[]) =>
      metrics.histogram(name(rest), help, labels, buckets)
    this.#waits = histogram(
      'request_wait_duration_seconds',
      'Time that a request waited in a queue, in seconds.',
      ['execute', ...flowLabels],
      executionBuckets,
    )
    this.#executions = histogram(
      'request_execution_seconds',
      'Time that a request took to execute, in seconds.',
      [...flowLabels, 'type'],
      executionBuckets,
    )
    this.#lengths = histogram(
      'request_queue_length_after_enqueue',
      'Length of a queue after a request is added to it.',
      flowLabels,
      lengthBuckets,
    )
    this.#seats = histogram('work_estimated_seats', 'Estimated number of seats that a request needs.', flowLabels, seatBuckets)
  }

  /** Returns the recorder for a FlowSchema and priority level. Its counts survive configuration changes. */
  of(schema: string, level: string): FlowMeasures {
    const labels = [schema, level] as const
    const key = labels.join('\0')
    const known = this.#figures.get(key) ?? {
      labels,
      figures: { executing: 0, executingSeats: 0, queued: 0, queuedSeats: 0, dispatched: 0 },
    }
    this.#figures.set(key, known)
    const { figures } = known
    const waited = this.#waits.of(['true', ...labels])
    const [regular, watch] = [this.#executions.of([...labels, 'regular']), this.#executions.of([...labels, 'watch'])]
    const estimated = this.#seats.of(labels)
    return {
      queued: (seats, length) => {
        figures.queued += Math.sign(seats)
        figures.queuedSeats += seats
        if (length !== undefined) this.#lengths.observe(labels, length)
      },
      began: (seats, seconds) => {
        figures.executing++
        figures.executingSeats += seats
        figures.dispatched++
        waited(seconds)
        estimated(seats)
      },
      ended: (seats, seconds, isWatch) => {
        figures.executing--
        figures.executingSeats -= seats
        if (isWatch) watch(seconds)
        else regular(seconds)
      },
      refused: (why, seconds) => {
        this.#rejected.inc([...labels, why])
        this.#waits.observe(['false', ...labels], seconds)
      },
    }
  }
}
