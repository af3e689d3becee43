/** Serves /healthz, /livez and /readyz, including ?verbose, ?exclude and the paths of individual checks. */
import type { Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import { Metrics } from '../base/metrics.js'

export interface HealthCheck {
  readonly name: string
  /** Throws or rejects when it fails. */
  check(): void | Promise<void>
}

export type HealthEndpoint = 'healthz' | 'livez' | 'readyz'

export class Health {
  /** The check results for /metrics/slis (KEP-3466). */
  readonly metrics = new Metrics()
  readonly #passes = this.metrics.gauge('kubernetes_healthcheck', 'Whether the health check passed (1) or failed (0) when it last ran.', [
    'name',
    'type',
  ])
  readonly #outcomes = this.metrics.counter('kubernetes_healthchecks_total', 'Number of health check runs, by result.', [
    'name',
    'type',
    'status',
  ])
  readonly #checks: Readonly<Record<HealthEndpoint, HealthCheck[]>> = { healthz: [], livez: [], readyz: [] }

  add(check: HealthCheck, ...endpoints: readonly HealthEndpoint[]): void {
    for (const endpoint of endpoints) this.#checks[endpoint].push(check)
  }

  /** Returns all health paths. */
  paths(): string[] {
    return Object.entries(this.#checks).flatMap(([endpoint, checks]) => [
      `/${endpoint}`,
      ...checks.map(({ name }) => `/${endpoint}/${name}`),
    ])
  }

  /** Runs the checks for a path such as /readyz or /livez/etcd. Returns undefined if it is not a health path. */
  async answer(path: string, query = new URLSearchParams()): Promise<{ status: number; text: string } | undefined> {
    const [, endpoint = '', ...rest] = path.split('/')
    if (endpoint !== 'healthz' && endpoint !== 'livez' && endpoint !== 'readyz') return undefined
    const single = rest.join('/')
    const excluded = new Set(query.getAll('exclude'))
    const all = this.#checks[endpoint]
    if (rest.length > 0) {
      const check = all.find(({ name }) => name === single)
      if (!check) return { status: 404, text: '404 page not found\n' }
      const result = await outcome(check)
      return result === undefined ? { status: 200, text: 'ok' } : { status: 500, text: `internal server error: ${result}\n` }
    }
    const results = await Promise.all(
      all.map(async (check) => ({ check, failure: excluded.has(check.name) ? 'excluded' : await outcome(check) })),
    )
    const lines = results.map(({ check, failure }) => {
      if (failure === 'excluded') return `[+]${check.name} excluded: ok`
      this.#passes.set([check.name, endpoint], failure === undefined ? 1 : 0)
      this.#outcomes.inc([check.name, endpoint, failure === undefined ? 'success' : 'error'])
      return failure === undefined ? `[+]${check.name} ok` : `[-]${check.name} failed: reason withheld`
    })
    const unknown = [...excluded].filter((name) => !all.some((check) => check.name === name)).sort()
    if (unknown.length > 0)
      lines.push(`warn: some health checks cannot be excluded: no matches for ${unknown.map((name) => JSON.stringify(name)).join(',')}`)
    const failed = results.some(({ failure }) => failure !== undefined && failure !== 'excluded')
    if (failed) return { status: 500, text: `${lines.join('\n')}\n${endpoint} check failed\n` }
    return { status: 200, text: query.has('verbose') ? `${lines.join('\n')}\n${endpoint} check passed\n` : 'ok' }
  }
}

async function outcome({ check }: HealthCheck): Promise<string | undefined> {
  try {
    await check()
    return undefined
  } catch (error) {
    return messageOf(error)
  }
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
