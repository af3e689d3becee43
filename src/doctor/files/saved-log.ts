/** Serves the saved log of one run of a container as a kubelet would. */
import type { ContainerState, ContainerStatus, Pod } from '../../api/types/core-v1.js'
import { previousLogKey } from '../../copy/read/logs.js'
import { kubeletTime } from '../reads/logs.js'
import { estimatedTimes, type Run, statedTimes } from './log-times.js'

export interface SavedLog {
  readonly key: string
  readonly text: string
  readonly run: Run
}

/** The number of characters at each end of a log from which its latest time is estimated. */
const sampleLength = 16_384

/** Returns the log that a kubelet would serve, if the files have it. */
export function savedLogOf(logs: ReadonlyMap<string, string>, pod: Pod, container: string, isPrevious: boolean): SavedLog | undefined {
  const { state, lastState } = statusOf(pod, container) ?? {}
  const key = `${pod.metadata.namespace}/${pod.metadata.name}/${container}`

  // While a container waits for its restart, its latest run is also its previous one.
  const isWaiting = !state?.running && !state?.terminated
  const [wanted, other] = isPrevious ? [previousLogKey(key), key] : [key, previousLogKey(key)]
  const found = isWaiting && !logs.has(wanted) ? other : wanted
  const text = logs.get(found)
  return text === undefined ? undefined : { key: found, text, run: runOf(pod, isPrevious || isWaiting ? lastState : state) }
}

/** Returns whether the pod's status shows that the requested run never happened. */
export function lacksRun(pod: Pod, container: string, isPrevious: boolean): boolean {
  const { state, lastState } = statusOf(pod, container) ?? {}
  return !lastState?.terminated && (isPrevious || state?.waiting !== undefined)
}

function statusOf(pod: Pod, container: string): ContainerStatus | undefined {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {}
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].find(({ name }) => name === container)
}

function runOf({ metadata }: Pod, state: ContainerState | undefined): Run {
  const msOf = (time: string | null | undefined): number | undefined => Date.parse(time ?? '') || undefined
  return {
    podCreatedMs: msOf(metadata.creationTimestamp),
    startedMs: msOf((state?.running ?? state?.terminated)?.startedAt),
    finishedMs: msOf(state?.terminated?.finishedAt),
  }
}

/** Returns the last time in a log, without parsing its middle. `aboutMs` is an estimate of the time of the export. */
export function lastTimeOf({ text, run }: SavedLog, aboutMs: number): number | undefined {
  const lines =
    text.length > 2 * sampleLength
      ? [...linesOf(text.slice(0, sampleLength)).slice(0, -1), ...linesOf(text.slice(-sampleLength)).slice(1)]
      : linesOf(text)
  return statedTimes(lines, run, aboutMs).findLast((ms) => ms !== undefined)
}

/** Returns the response to a log request. The lines of a log without usable times get no timestamps. */
export function logText({ text, run }: SavedLog, query: URLSearchParams, nowMs: number): string {
  const lines = linesOf(text)
  const sinceMs = sinceMsOf(query, nowMs)
  const wantsStamps = query.get('timestamps') === 'true'
  const isStamped = hasKubeletStamps(lines)
  const estimates = !isStamped && (wantsStamps || sinceMs > 0) ? estimatedTimes(lines, run, nowMs) : undefined
  // Without timestamps, the caller would take lines of unknown age for recent ones.
  if (sinceMs > 0 && !wantsStamps && !isStamped && estimates?.[0] === undefined) return ''

  const start = Math.max(0, lines.length - Number(query.get('tailLines') ?? lines.length))
  const served = lines.slice(start).map((line, at) => {
    const { stamp, message } = isStamped ? splitStamp(line) : { stamp: stampOf(estimates?.[start + at]), message: line }
    if (sinceMs > 0 && stamp && Date.parse(stamp) < sinceMs) return ''
    return stamp && wantsStamps ? `${stamp} ${message}\n` : `${message}\n`
  })
  return Buffer.from(served.join('')).toString('utf8', 0, Number(query.get('limitBytes')) || undefined)
}

function sinceMsOf(query: URLSearchParams, nowMs: number): number {
  if (query.has('sinceSeconds')) return nowMs - Number(query.get('sinceSeconds')) * 1000
  return Date.parse(query.get('sinceTime') ?? '') || 0
}

function linesOf(text: string): string[] {
  const lines = text.split('\n')
  if (lines.at(-1) === '') lines.pop()
  return lines
}

/** Programs also start their lines with such times, but rarely every line, and rarely with nanoseconds. The last line can be cut off. */
function hasKubeletStamps(lines: readonly string[]): boolean {
  return lines.slice(0, -1).every((line) => kubeletTime.test(line)) && lines.some((line) => /^\S{19}\.\d{9}[Z+-]/.test(line))
}

function splitStamp(line: string): { stamp: string; message: string } {
  const prefix = kubeletTime.exec(line)?.[0] ?? ''
  return { stamp: prefix.trimEnd(), message: line.slice(prefix.length) }
}

function stampOf(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : new Date(ms).toISOString().replace('Z', '000000Z')
}
