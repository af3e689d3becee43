/** Measures the latency that other clients see while a cluster is busy, for upstream's service level objectives. */
import type { Cluster } from './cluster.js'
import { clock, secondsSince } from './processes.js'

const configMaps = '/api/v1/namespaces/default/configmaps'
const singleEveryMs = 200
/** Overlapping writes to one object would conflict and be retried, which measures the probe's contention with itself. */
const names: readonly string[] = Array.from({ length: 50 }, (_, i) => `probe-${i}`)
/** A list of 150,000 pods is 650 MB. Frequent lists would make the workload itself grow with the square of its size. */
const listEveryMs = 60_000

/** The 99th percentiles in seconds. Each is that of the slowest kind of call. */
export interface Latencies {
  readonly single: number
  readonly list: number
}

/** Sends requests while `work` runs, and rejects if one of them fails. `lists` are the paths to list. */
export async function probeLatencies<T>(
  cluster: Cluster,
  lists: readonly string[],
  work: () => Promise<T>,
): Promise<Latencies & { result: T }> {
  for (const name of names) await cluster.request('POST', configMaps, { metadata: { name } })
  const stopping = new AbortController()
  let tick = 0
  const write = () => {
    const name = names[tick % names.length]
    return cluster.request('PUT', `${configMaps}/${name}`, { metadata: { name }, data: { tick: String(tick++) } })
  }
  const read = () => cluster.request('GET', `${configMaps}/${names[0]}`)
  const singles = Promise.all([write, read].map((call) => sample(call, singleEveryMs, stopping.signal)))
  const listed = Promise.all(lists.map((path) => sample(() => cluster.download(path), listEveryMs, stopping.signal)))
  const result = await work().finally(() => stopping.abort())
  return { result, single: slowest(await singles), list: slowest(await listed) }
}

/** Does not wait for a response before the next call, because a stall would then count only once. */
async function sample(call: () => Promise<unknown>, everyMs: number, signal: AbortSignal): Promise<PromiseSettledResult<number>[]> {
  const calls: Promise<PromiseSettledResult<number>[]>[] = []
  while (!signal.aborted) {
    const startedAtMs = clock.monotonic()
    calls.push(Promise.allSettled([call().then(() => secondsSince(startedAtMs))]))
    await clock.sleep(everyMs, signal).catch(() => undefined)
  }
  return (await Promise.all(calls)).flat()
}

function slowest(kinds: readonly PromiseSettledResult<number>[][]): number {
  const percentiles = kinds.map((results) => {
    const seconds = results.map((result) => {
      if (result.status === 'rejected') throw result.reason
      return result.value
    })
    return seconds.toSorted((a, b) => a - b)[Math.ceil(seconds.length * 0.99) - 1] ?? Number.NaN
  })
  return Math.max(...percentiles)
}
