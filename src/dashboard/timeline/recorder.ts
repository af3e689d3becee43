/** Turns a series of pictures into failovers. It only observes, so it also records failures that were not started from the page. */
import type { Failover, ProbeSample, RequestSummary, Step } from '../model.js'
import type { Picture } from '../view/picture.js'
import { balancerReactions, componentFailures, elections, outages, processFailures } from './control-plane.js'
import { leaseFailovers } from './leases.js'
import { nodeFailures, powerLosses } from './nodes.js'
import type { Detector, Tracker } from './tracker.js'
import { virtualIpMoves } from './virtual-ip.js'

const failoversMax = 10
const stepsMax = 60
const troublesMax = 100
const recentRequestsMax = 100
/** A new failure joins a failover that ended, or that has only been waiting for a recovery, for less than these times. */
const joinMs = { ended: 3_000, waiting: 30_000 }

interface Recording {
  readonly id: number
  /** The steps, keyed by tracker number and step ID. */
  readonly steps: Map<string, Step>
  readonly trackers: Map<number, Tracker>
  /** The last time at which a step was running. */
  activeAtMs: number
  requests: RequestSummary
}

export class FailoverRecorder {
  readonly #detectors: readonly Detector[]
  /** The newest comes first. */
  #recordings: Recording[] = []
  #recentRequests: readonly ProbeSample[] = []
  #before: Picture | undefined
  #lastId = 0

  /** `checkInterval` is the flag of the cluster's load balancer, if it has a visible one. */
  constructor(checkInterval: string | undefined) {
    const balancer = checkInterval === undefined ? [] : [balancerReactions(checkInterval)]
    this.#detectors = [
      nodeFailures(),
      powerLosses,
      processFailures,
      componentFailures,
      ...balancer,
      elections,
      outages,
      leaseFailovers,
      virtualIpMoves,
    ]
  }

  observe(now: Picture): void {
    const before = this.#before ?? now
    this.#before = now
    const [previous] = this.#recordings
    for (const tracker of this.#detectors.flatMap((detect) => detect(before, now))) {
      const isTracked = this.#recordings.some(({ trackers }) => [...trackers.values()].some(({ key }) => key === tracker.key))
      if (!isTracked) this.#recordingAt(now.nowMs).trackers.set(++this.#lastId, tracker)
    }
    for (const recording of this.#recordings) advance(recording, now)
    const [newest] = this.#recordings
    // A failure can be noticed after it started. An outage, for example, shows only when several requests have failed.
    if (newest && newest !== previous)
      newest.requests = this.#recentRequests.filter(({ atMs }) => atMs >= startOf(newest)).reduce(withRequest, newest.requests)
  }

  addRequest(sample: ProbeSample): void {
    this.#recentRequests = [...this.#recentRequests, sample].slice(-recentRequestsMax)
    for (const recording of this.#recordings)
      if (recording.trackers.size > 0 || sample.atMs <= recording.activeAtMs) recording.requests = withRequest(recording.requests, sample)
  }

  failovers(): Failover[] {
    return this.#recordings.map((recording) => {
      const { id, steps, trackers, activeAtMs, requests } = recording
      const all = [...steps.values()]
      const startMs = startOf(recording)
      const title = (all.find(({ kind }) => kind === 'failure') ?? all[0])?.title ?? ''
      return { id, title, startMs, endMs: trackers.size === 0 ? activeAtMs : undefined, steps: all.toSorted(byFinish), requests }
    })
  }

  #recordingAt(nowMs: number): Recording {
    const [latest] = this.#recordings
    if (latest && latest.steps.size < stepsMax && nowMs - latest.activeAtMs < (latest.trackers.size > 0 ? joinMs.waiting : joinMs.ended))
      return latest
    const requests = { total: 0, failed: 0, slowestMs: 0, troubles: [] }
    const recording: Recording = { id: ++this.#lastId, steps: new Map(), trackers: new Map(), activeAtMs: nowMs, requests }
    this.#recordings = [recording, ...this.#recordings].slice(0, failoversMax)
    return recording
  }
}

function startOf({ steps, activeAtMs }: Recording): number {
  return Math.min(activeAtMs, ...[...steps.values()].flatMap((step) => step.startMs ?? []))
}

const isFinal = ({ phase }: Step): boolean => phase === 'done' || phase === 'skipped'

function advance(recording: Recording, now: Picture): void {
  const { nowMs } = now
  for (const [number, tracker] of recording.trackers) {
    const steps = tracker.steps(now).map((state) => {
      const id = `${number}/${state.id}`
      const known = recording.steps.get(id)
      if (known && isFinal(known)) return known
      const step = timed({ ...state, id }, known, nowMs)
      if (step.phase !== 'upcoming' || !known) recording.activeAtMs = nowMs
      recording.steps.set(id, step)
      return step
    })
    for (const [id, step] of recording.steps)
      if (id.startsWith(`${number}/`) && !isFinal(step) && !steps.includes(step)) recording.steps.delete(id)
    if (steps.every(isFinal)) recording.trackers.delete(number)
  }
}

function timed(step: Step, known: Step | undefined, nowMs: number): Step {
  const hasStarted = step.phase === 'running' || step.phase === 'done' || (step.phase === 'skipped' && known?.phase === 'running')
  const startMs = hasStarted ? (known?.startMs ?? step.startMs ?? nowMs) : undefined
  return {
    ...step,
    startMs,
    endMs: isFinal(step) ? nowMs : undefined,
    dueAtMs: step.phase === 'running' ? step.dueAtMs : undefined,
  }
}

/** The order in which the steps of a failover usually finish. */
const usualOrder = ['outage', 'drop', 'election', 'expiry', 'takeover', 'not-ready', 'eviction', 'replacement', 'recovery']

/** A failure can be noticed a moment after its first effects, as when a process releases its Lease before it exits. */
const noticeMs = 500

/** Sorts finished steps by their end time, followed by the unfinished steps in their usual order. */
function byFinish(a: Step, b: Step): number {
  const finishMs = ({ kind, startMs, endMs }: Step): number =>
    (kind === 'failure' ? (startMs ?? 0) - noticeMs : endMs) ?? Number.MAX_SAFE_INTEGER
  const rank = ({ id }: Step): number => usualOrder.indexOf(id.slice(id.indexOf('/') + 1))
  return finishMs(a) - finishMs(b) || rank(a) - rank(b)
}

function withRequest({ total, failed, slowestMs, troubles }: RequestSummary, { atMs, tookMs, outcome }: ProbeSample): RequestSummary {
  const hasFailed = outcome === 'failed'
  const counts = { total: total + 1, failed: failed + Number(hasFailed), slowestMs: hasFailed ? slowestMs : Math.max(slowestMs, tookMs) }
  if (outcome === 'ok') return { ...counts, troubles }
  const last = troubles.at(-1)
  const endMs = atMs + tookMs
  if (last?.hasFailed !== hasFailed || atMs > last.endMs + 1_000)
    return { ...counts, troubles: [...troubles, { startMs: atMs, endMs, hasFailed }].slice(-troublesMax) }
  return {
    ...counts,
    troubles: troubles.with(-1, { startMs: Math.min(last.startMs, atMs), endMs: Math.max(last.endMs, endMs), hasFailed }),
  }
}
