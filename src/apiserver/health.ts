/** Serves /healthz, /livez and /readyz, including ?verbose, ?exclude and the paths of individual checks. */
import type { Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import { type LabelValues, Metrics } from '../base/metrics.js'

export interface HealthCheck {
  readonly name: string
  /** Throws or rejects when it fails. */
  check(): void | Promise<void>
}

export type HealthEndpoint = 'healthz' | 'livez' | 'readyz'

/** One check on one endpoint, with the results of its runs. */
interface Entry {
  readonly check: HealthCheck
  readonly endpoint: HealthEndpoint
  readonly runs: { success: number; error: number }
  /** Is undefined until the check has run. */
  hasPassed: boolean | undefined
}

export interface HealthAnswer {
  readonly status: number
  readonly text: string
}

/** The error message of a check, or undefined if it passed. */
type Failure = string | undefined

export class Health {
  /** The check results for /metrics/slis (KEP-3466). */
  readonly metrics = new Metrics()
  readonly #entries: Readonly<Record<HealthEndpoint, Entry[]>> = { healthz: [], livez: [], readyz: [] }

  constructor() {
    const all = (): Entry[] => Object.values(this.#entries).flat()
    this.metrics.gaugeOf(
      'kubernetes_healthcheck',
      'Whether the health check passed (1) or failed (0) when it last ran.',
      ['name', 'type'],
      () => all().flatMap(lastResultSeries),
    )
    this.metrics.counterOf('kubernetes_healthchecks_total', 'Number of health check runs, by result.', ['name', 'type', 'status'], () =>
      all().flatMap(runSeries),
    )
  }

  add(check: HealthCheck, ...endpoints: readonly HealthEndpoint[]): void {
    for (const endpoint of endpoints)
      this.#entries[endpoint].push({ check, endpoint, runs: { success: 0, error: 0 }, hasPassed: undefined })
  }

  /** Returns all health paths. */
  paths(): string[] {
    return Object.entries(this.#entries).flatMap(([endpoint, entries]) => [
      `/${endpoint}`,
      ...entries.map(({ check }) => `/${endpoint}/${check.name}`),
    ])
  }

  /** Runs the checks for a path such as /readyz or /livez/etcd. Returns undefined if it is not a health path. */
  async answer(path: string, query = new URLSearchParams()): Promise<HealthAnswer | undefined> {
    const [, endpoint = '', ...rest] = path.split('/')
    if (endpoint !== 'healthz' && endpoint !== 'livez' && endpoint !== 'readyz') return undefined
    const all = this.#entries[endpoint]
    if (rest.length > 0) return answerOne(all, rest.join('/'))
    const excluded = new Set(query.getAll('exclude'))
    const failed = await failedAmong(all.filter(({ check }) => !excluded.has(check.name)))
    if (failed.size > 0) return { status: 500, text: `${report(all, excluded, failed)}\n${endpoint} check failed\n` }
    return { status: 200, text: query.has('verbose') ? `${report(all, excluded, failed)}\n${endpoint} check passed\n` : 'ok' }
  }
}

async function answerOne(all: readonly Entry[], name: string): Promise<HealthAnswer> {
  const entry = all.find(({ check }) => check.name === name)
  if (!entry) return { status: 404, text: '404 page not found\n' }
  const failure = await failureOf(entry.check)
  return failure === undefined ? { status: 200, text: 'ok' } : { status: 500, text: `internal server error: ${failure}\n` }
}

/** Runs the checks concurrently and records their results. Returns the ones that failed. */
async function failedAmong(entries: readonly Entry[]): Promise<Set<Entry>> {
  const failed = new Set<Entry>()
  const record = (entry: Entry, failure: Failure): void => {
    entry.hasPassed = failure === undefined
    if (entry.hasPassed) entry.runs.success++
    else {
      entry.runs.error++
      failed.add(entry)
    }
  }
  const pending: Promise<void>[] = []
  for (const entry of entries) {
    const failure = failureOf(entry.check)
    if (failure instanceof Promise) pending.push(failure.then((settled) => record(entry, settled)))
    else record(entry, failure)
  }
  await Promise.all(pending)
  return failed
}

/** Returns a promise only for an asynchronous check, because an endpoint has dozens of checks that just read a flag. */
function failureOf({ check }: HealthCheck): Failure | Promise<Failure> {
  try {
    const running = check()
    return running instanceof Promise ? running.then(() => undefined, messageOf) : undefined
  } catch (error) {
    return messageOf(error)
  }
}

function report(all: readonly Entry[], excluded: ReadonlySet<string>, failed: ReadonlySet<Entry>): string {
  const lines = all.map((entry) => {
    const { name } = entry.check
    if (excluded.has(name)) return `[+]${name} excluded: ok`
    return failed.has(entry) ? `[-]${name} failed: reason withheld` : `[+]${name} ok`
  })
  const unknown = [...excluded].filter((name) => !all.some(({ check }) => check.name === name)).sort()
  if (unknown.length > 0)
    lines.push(`warn: some health checks cannot be excluded: no matches for ${unknown.map((name) => JSON.stringify(name)).join(',')}`)
  return lines.join('\n')
}

function lastResultSeries({ check, endpoint, hasPassed }: Entry): [LabelValues, number][] {
  return hasPassed === undefined ? [] : [[[check.name, endpoint], hasPassed ? 1 : 0]]
}

function runSeries({ check, endpoint, runs }: Entry): [LabelValues, number][] {
  return Object.entries(runs)
    .filter(([, count]) => count > 0)
    .map(([status, count]) => [[check.name, endpoint, status], count])
}

/** Wraps an expensive check. Concurrent callers share one run, and a success is cached for `holdsMs`. */
export function sharedCheck(clock: Clock, holdsMs: number, check: () => Promise<void>): () => Promise<void> {
  let pending: Promise<void> | undefined
  let succeededAtMs = Number.NEGATIVE_INFINITY
  return async () => {
    if (clock.monotonic() - succeededAtMs < holdsMs) return
    pending ??= check()
      .then(() => {
        succeededAtMs = clock.monotonic()
      })
      .finally(() => {
        pending = undefined
      })
    await pending
  }
}
