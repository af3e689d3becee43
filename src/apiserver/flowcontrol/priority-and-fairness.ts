/**
 * Implements API Priority and Fairness (KEP-1040). A FlowSchema assigns each request to a priority level with its own seats, so that one
 * client cannot starve the others. The default objects apply until `configure` supplies the cluster's.
 */
import { tooManyRequests } from '../../api/status.js'
import type { FlowSchema, PriorityLevelConfiguration } from '../../api/types/flowcontrol-v1.js'
import type { Clock } from '../../base/clock.js'
import type { Metrics } from '../../base/metrics.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { Headers } from '../handler.js'
import type { Admitted, Arrival, FlowControl, Classification } from './flow-control.js'
import { type CompiledSchema, compileSchema, inPrecedence, type Test } from './flow-schemas.js'
import type { LevelState } from './level-state.js'
import { type LevelShares, type SeatLimits, currentSeats, seatLimits, smoothed } from './limits.js'
import { FlowMetrics, type FlowMeasures } from './flow-metrics.js'
import { type LevelOptions, type Occupant, PriorityLevel, type RejectReason } from './priority-level.js'
import { isMutating, Running } from './running.js'
import type { RequestInfo } from '../request-info.js'
import { type Work, workOf } from './work.js'

export interface PriorityAndFairnessOptions {
  readonly clock: Clock
  readonly metrics: Metrics
  /** The sum of --max-requests-inflight and --max-mutating-requests-inflight. */
  readonly seats: number
  /** How long a request may wait: a quarter of --request-timeout. */
  readonly waitMsMax: number
  /** Objects that are in force whether or not they are stored. */
  readonly mandatory: { readonly schemas: readonly FlowSchema[]; readonly levels: readonly PriorityLevelConfiguration[] }
}

/** The largest fraction of a level's seats that one request can occupy. */
const shareOfOne = 0.15

/** A compiled FlowSchema and its priority level. */
interface Flow {
  readonly compiled: CompiledSchema
  readonly state: LevelState
  readonly measures: FlowMeasures
  readonly uids: Headers
  /** Caches shared response headers with this flow's UIDs added. */
  readonly marked: WeakMap<Headers, Headers>
}

/** A flow that a user's requests may belong to. */
interface Candidate {
  readonly flow: Flow
  readonly matches: Test<RequestInfo>
}

/** The size limit of the per-user cache of candidate flows. */
const usersMax = 1_000

export class PriorityAndFairness implements FlowControl {
  readonly #options: PriorityAndFairnessOptions
  readonly #running = new Running()
  readonly #metrics: FlowMetrics
  #levels = new Map<string, LevelState>()
  #flows: readonly Flow[] = []
  readonly #ofUsers = new Map<string, { readonly groups: readonly string[]; readonly flows: readonly Candidate[] }>()
  #fairFraction = 0
  readonly waiting = new Set<FlowRequest>()

  constructor(options: PriorityAndFairnessOptions) {
    this.#options = options
    this.#metrics = new FlowMetrics(options.metrics, () => this.levels, {
      fairFraction: () => this.#fairFraction,
    })
    this.configure([], [])
  }

  get counts(): { readonly readOnly: number; readonly mutating: number } {
    return this.#running
  }

  get levels(): readonly LevelState[] {
    return [...this.#levels.values()]
  }

  idle(): Promise<void> {
    return this.#running.idle()
  }

  /** Applies a new configuration. Requests in flight finish at their original level. */
  configure(schemas: readonly FlowSchema[], configurations: readonly PriorityLevelConfiguration[]): void {
    const { mandatory, seats } = this.#options
    const levels = withMandatory(configurations, mandatory.levels)
    const limits = seatLimits(levels.map(sharesOf), seats)
    const states = levels.map((configuration, index) => this.#state(configuration, limits[index] as SeatLimits))
    this.#levels = new Map(states.map((state) => [state.level.name, state]))
    this.#ofUsers.clear()
    const uids = new Map(levels.map(({ metadata }) => [metadata.name, metadata.uid ?? '']))
    this.#flows = inPrecedence(withMandatory(schemas, mandatory.schemas)).flatMap((schema) => {
      const name = schema.spec?.priorityLevelConfiguration.name ?? ''
      const state = this.#levels.get(name)
      // A dangling FlowSchema is ignored.
      return state ? [this.#flow(schema, state, uids.get(name) ?? '')] : []
    })
  }

  classify(arrival: Arrival): Classification {
    const { user, info } = arrival
    const candidates = this.#candidates(user)
    const flow = candidates.find(({ matches }) => matches(info))?.flow ?? (this.#flows.at(-1) as Flow)
    return new FlowRequest(this, this.#running, flow, arrival, this.#options.clock)
  }

  /** Returns the flows whose subjects include the user. The result is cached, because a few users send most requests. */
  #candidates(user: UserInfo): readonly Candidate[] {
    const known = this.#ofUsers.get(user.name)
    if (known && sameGroups(known.groups, user.groups)) return known.flows
    const flows = this.#flows.flatMap((flow) => {
      const matches = flow.compiled.of(user)
      return matches ? [{ flow, matches }] : []
    })
    if (this.#ofUsers.size >= usersMax) this.#ofUsers.clear()
    this.#ofUsers.set(user.name, { groups: user.groups, flows })
    return flows
  }

  /** Redistributes the seats by each level's demand since the last adjustment. */
  adjust(): void {
    const nowMs = this.#options.clock.monotonic()
    const levels = this.levels
    for (const state of levels) {
      state.lastDemand = state.level.demand.period(nowMs)
      state.smoothedDemand = smoothed(state.smoothedDemand, state.lastDemand)
    }
    const { seats, fairFraction } = currentSeats(
      levels.map((state) => ({ ...state, peak: state.lastDemand.peak, smoothed: state.smoothedDemand })),
    )
    this.#fairFraction = fairFraction
    for (const [index, { level }] of levels.entries()) level.resize(seats[index] as number)
  }

  #state(configuration: PriorityLevelConfiguration, limits: SeatLimits): LevelState {
    const { clock, waitMsMax } = this.#options
    const name = configuration.metadata.name ?? ''
    const known = this.#levels.get(name)
    const options = levelOptions(configuration)
    const level = known?.level ?? new PriorityLevel(name, options, { clock, waitMsMax })
    if (known) level.configure(options)
    if (known?.nominal !== limits.nominal) level.resize(limits.nominal)
    return {
      ...sharesOf(configuration),
      ...limits,
      level,
      smoothedDemand: known?.smoothedDemand ?? 0,
      lastDemand: known?.lastDemand ?? { average: 0, deviation: 0, peak: 0 },
    }
  }

  #flow(schema: FlowSchema, state: LevelState, levelUid: string): Flow {
    return {
      compiled: compileSchema(schema),
      state,
      marked: new WeakMap(),
      measures: this.#metrics.of(schema.metadata.name ?? '', state.level.name),
      uids: { 'x-kubernetes-pf-flowschema-uid': schema.metadata.uid ?? '', 'x-kubernetes-pf-prioritylevel-uid': levelUid },
    }
  }
}

/** Tracks one request from its classification until it releases its seats. */
export class FlowRequest implements Classification, Admitted, Occupant {
  readonly work: Work
  readonly arrival: Arrival
  readonly #owner: PriorityAndFairness
  readonly #running: Running
  readonly #place: Flow
  readonly #clock: Clock
  readonly arrivedMs: number
  readonly #isMutating: boolean
  #beganMs = 0
  #settle: { resolve(admitted: Admitted): void; reject(error: Error): void } | undefined
  #rejection: RejectReason | undefined

  constructor(owner: PriorityAndFairness, running: Running, place: Flow, arrival: Arrival, clock: Clock) {
    this.#owner = owner
    this.#running = running
    this.#place = place
    this.#clock = clock
    this.arrival = arrival
    this.arrivedMs = clock.monotonic()
    const most = Math.max(1, Math.floor(place.state.nominal * shareOfOne))
    const { info, request, stored } = arrival
    this.#isMutating = isMutating(info)
    this.work = workOf(info, request.query, stored, most)
  }

  get schema(): string {
    return this.#place.compiled.schema.metadata.name ?? ''
  }

  get level(): PriorityLevel {
    return this.#place.state.level
  }

  distinguisher(): string {
    return this.#place.compiled.distinguish(this.arrival.user, this.arrival.info)
  }

  marked(headers: Headers): Headers {
    const { marked, uids } = this.#place
    let made = marked.get(headers)
    if (!made) marked.set(headers, (made = { ...headers, ...uids }))
    return made
  }

  enter(): Admitted | Promise<Admitted> {
    const cancel = this.level.enter(this)
    if (this.#rejection) throw this.#error()
    if (!cancel) return this
    const { signal } = this.arrival.request
    this.#owner.waiting.add(this)
    this.#place.measures.queued(this.work.seats, this.level.waiting)
    return new Promise<Admitted>((resolve, reject) => {
      this.#settle = { resolve, reject }
      if (signal.aborted) cancel()
      else signal.addEventListener('abort', cancel, { once: true })
    }).finally(() => {
      signal.removeEventListener('abort', cancel)
      this.#owner.waiting.delete(this)
      this.#place.measures.queued(-this.work.seats)
    })
  }

  flow(): string {
    return `${this.schema}\0${this.distinguisher()}`
  }

  begin(nowMs: number): void {
    this.#beganMs = nowMs
    this.#running.begin(this.#isMutating)
    this.#place.measures.began(this.work.seats, (this.#beganMs - this.arrivedMs) / 1000)
    this.#settle?.resolve(this)
  }

  reject(why: RejectReason): void {
    this.#rejection = why
    this.#place.measures.refused(why, (this.#clock.monotonic() - this.arrivedMs) / 1000)
    this.#settle?.reject(this.#error())
  }

  leave(): void {
    const nowMs = this.#clock.monotonic()
    const seconds = (nowMs - this.#beganMs) / 1000
    this.#running.end(this.#isMutating)
    this.#place.measures.ended(this.work.seats, seconds, this.arrival.info.verb === 'watch')
    this.level.leave(this, seconds, nowMs)
  }

  #error(): Error {
    return tooManyRequests('Too many requests, please try again later.', 1)
  }
}

function withMandatory<T extends FlowSchema | PriorityLevelConfiguration>(objects: readonly T[], mandatory: readonly T[]): T[] {
  const names = new Set(objects.map(({ metadata }) => metadata.name))
  return [...objects, ...mandatory.filter(({ metadata }) => !names.has(metadata.name))]
}

function sharesOf({ spec }: PriorityLevelConfiguration): LevelShares {
  if (spec?.type === 'Exempt')
    return { shares: spec.exempt?.nominalConcurrencyShares ?? 0, lendablePercent: spec.exempt?.lendablePercent ?? 0, isExempt: true }
  const { nominalConcurrencyShares: shares = 30, lendablePercent = 0, borrowingLimitPercent } = spec?.limited ?? {}
  return { shares, lendablePercent, borrowingLimitPercent, isExempt: false }
}

function levelOptions({ spec }: PriorityLevelConfiguration): LevelOptions {
  const response = spec?.limited?.limitResponse
  const { queues = 64, handSize = 8, queueLengthLimit = 50 } = response?.queuing ?? {}
  return {
    isExempt: spec?.type === 'Exempt',
    queuing: response?.type === 'Queue' ? { queues, handSize, queueLengthLimit } : undefined,
  }
}

function sameGroups(a: readonly string[], b: readonly string[]): boolean {
  return a === b || (a.length === b.length && a.every((group, index) => group === b[index]))
}
