/** Decides how much of each log a run reads. The requests never depend on the length of lines, which the redaction of a bundle changes. */
import { keyOf } from '../../api/object.js'
import type { Pod } from '../../api/types/core-v1.js'
import type { ClusterView } from '../reads/cluster-view.js'
import { longTailLines, tailLines, type TimedLine } from '../reads/logs.js'
import { statusOf } from '../objects/workloads.js'
import { type Digest, digestOf } from './digest.js'
import { frame, isTrouble } from './entries.js'

/** Returns the digest of a container's log, which is empty if the log is unavailable. `previous` selects the previous run. */
export type LogOf = (pod: Pod, container: string, options?: { readonly previous?: boolean }) => Promise<Digest>

export interface ReadLog {
  readonly pod: Pod
  readonly container: string
  readonly previous: boolean
  readonly digest: Digest
}

export interface LogReader {
  readonly logOf: LogOf
  /** Returns the logs that have been requested so far. */
  readonly logsRead: () => Promise<readonly ReadLog[]>
}

type Lines = readonly TimedLine[]

const windowMs = 60 * 60_000
/** The logs of a run share a number of lines. */
const budget = { lines: 100_000, linesMin: 400, linesMax: 2_000, bytesPerLine: 400 }
/** A rate takes several errors, so a log whose stack traces leave room for fewer gets this multiple of its lines. */
const longTraces = { errorsMin: 3, factor: 5 }

/** The number of additional requests for the newest lines of a response that the byte limit has cut. */
const rereadsMax = 3
/** With --complete, those requests have this multiple of the byte limit. */
const completeFactor = 10

/** Returns a reader that reads and digests each log once. */
export function logReader(view: ClusterView, pods: readonly Pod[]): LogReader {
  const logs = new Map<string, Promise<ReadLog>>()
  const isSelected = ({ metadata }: Pod): boolean => metadata.namespace === (view.namespace ?? metadata.namespace)
  const containers = pods.filter(isSelected).flatMap(({ spec }) => spec?.containers ?? [])
  const share = view.isComplete ? budget.linesMax : Math.floor(budget.lines / containers.length)
  return {
    async logOf(pod, container, { previous = false } = {}) {
      const key = `${keyOf(pod)} ${container} ${previous}`
      const withOrigin = (digest: Digest): ReadLog => ({ pod, container, previous, digest })
      const log = logs.get(key) ?? read(view, pod, container, previous, isSelected(pod) ? share : 0).then(withOrigin)
      logs.set(key, log)
      return (await log).digest
    },
    // The order of the requests depends on the network, and must not change the report.
    logsRead: () => Promise.all([...logs].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, log]) => log)),
  }
}

/** Reads the end of a log, and then its last hour if the end covers less. With a small share, only a suspicious log gets that second read. */
async function read(view: ClusterView, pod: Pod, name: string, previous: boolean, share: number): Promise<Digest> {
  const container = pod.spec?.containers.find((each) => each.name === name)
  const tail = await view.readLog(pod, name, { previous })
  // While a container waits to restart, its current log is also that of its last run.
  if (previous && tail.length === 0 && statusOf(pod, name)?.state?.waiting) return read(view, pod, name, false, share)
  const digest = digestOf(tail, container)
  const [firstMs, lastMs] = [tail[0]?.ms ?? 0, tail.at(-1)?.ms ?? 0]
  const isSuspicious = digest.templates.length > 0 || digest.lines.length < tail.length / 2
  const isActive = view.nowMs - firstMs < windowMs && share >= budget.linesMin
  const isWholeLog = tail.length < tailLines && tail.length !== longTailLines
  if (isWholeLog || lastMs - firstMs > windowMs || !(isSuspicious || isActive)) return digest

  const lines = Math.min(Math.max(share, budget.linesMin), budget.linesMax)
  const sinceTime = lastMs > 0 ? new Date(lastMs - windowMs).toISOString().replace(/\.\d+/, '') : undefined
  const readLast = async (count: number): Promise<{ log: Lines; digest: Digest }> => {
    const request: Request = (wanted, factor = 1) =>
      view.readLog(pod, name, { previous, wider: { tailLines: wanted, limitBytes: count * budget.bytesPerLine * factor, sinceTime } })
    const log = await request(count)
    if (log.length === 0) return { log, digest }
    if (reaches(log, tail)) return { log, digest: { ...digestOf(log, container), isPartial: log.length >= count } }

    const newest = await newestLines(request, count, log.length, tail, view.isComplete ? completeFactor : 1)
    if ((newest[0]?.ms ?? 0) > (log.at(-1)?.ms ?? 0)) noteLostLines(view, newest.length)
    return { log, digest: { ...digestOf(joined(log, newest), container), isPartial: true } }
  }
  const { log, digest: wider } = await readLast(lines)
  const isTooShort = log.length >= lines && wider.entries.filter(isTrouble).length < longTraces.errorsMin
  if (!isTooShort || log.filter(({ text }) => frame.test(text)).length < lines / 2) return wider

  const longer = await readLast(lines * longTraces.factor)
  return longer.log.length > log.length ? longer.digest : wider
}

/** Requests that many lines from the end of a log, with a multiple of the usual byte limit. */
type Request = (lines: number, factor?: number) => Promise<Lines>

function reaches(log: Lines, tail: Lines): boolean {
  const last = tail.at(-1)
  return log.some(({ ms, text }) => ms === last?.ms && text === last.text)
}

/**
 * Returns the newest lines after a response that the byte limit has cut, because that limit keeps the oldest. To keep the traffic low, it
 * requests no more lines than were missing, or than should fit into `factor` times the limit.
 */
async function newestLines(request: Request, wanted: number, received: number, tail: Lines, factor: number): Promise<Lines> {
  let count = Math.min(wanted - received + tailLines, Math.floor(received * factor * 0.9))
  for (let attempt = 0; attempt < rereadsMax && count > tail.length; attempt++) {
    const log = await request(count, factor)
    if (reaches(log, tail)) return log
    count = Math.floor(log.length * 0.9)
  }
  return tail
}

/** A pass needs at least the usual tail of a log. */
function noteLostLines({ unseen, skipped }: ClusterView, newestCount: number): void {
  const remedy = 'Pass --complete, or read the logs whose lines are too long with kubectl.'
  if (newestCount < tailLines)
    unseen.push({ check: 'logs', why: `some logs have lines so long that fewer than ${tailLines} were read`, remedy })
  else skipped.push({ check: 'logs', why: 'the middle of some logs with long lines was not read' })
}

/** Returns the lines of two responses, which can overlap. */
function joined(older: Lines, newer: Lines): Lines {
  const startMs = newer[0]?.ms ?? 0
  return [...older.filter(({ ms }) => ms < startMs), ...newer]
}
