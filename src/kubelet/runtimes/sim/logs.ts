import { realContainersAdvice } from '../../../api/simulation.js'
import { sleepWith, type Clock } from '../../../base/clock.js'
import type { LogOptions } from '../../runtime.js'
import { helmTestMessage } from './helm-tests.js'
import type { ContainerScript } from './script.js'

/**
 * Generates a simulated container's log from its timestamps, without storing it. The log has a few lines at the start, one every minute,
 * and one at the exit.
 */
export interface LogSource {
  readonly container: string
  readonly image: string
  readonly attempt: number
  readonly startedAtMs: number | undefined
  readonly finishedAtMs: number | undefined
  readonly exitCode: number | undefined
  readonly script: ContainerScript
  /** True if the attempt runs until it is stopped. */
  readonly isEndless: boolean
}

interface Line {
  readonly atMs: number
  readonly text: string
}

const heartbeatMs = 60_000
/** Limits the generated lines of a container that has run for days. */
const linesMax = 10_000
const encoder = new TextEncoder()

/** Returns the line that explains why a container produces no real output. */
export function simulationNotice(container: string): string {
  return `${container}: this pod is simulated and runs no code. ${realContainersAdvice}`
}

/** The lines up to `nowMs`. */
export function linesOf(source: LogSource, nowMs: number): Line[] {
  const { startedAtMs, finishedAtMs, script } = source
  if (startedAtMs === undefined) return []
  if (script.logs !== undefined)
    return script.logs
      .replace(/\n$/, '')
      .split('\n')
      .map((text) => ({ atMs: startedAtMs, text }))
  const untilMs = finishedAtMs ?? nowMs
  const lines: Line[] = [
    { atMs: startedAtMs, text: `${source.container}: starting (image ${source.image}, attempt ${source.attempt})` },
    { atMs: startedAtMs, text: `${source.container}: started` },
    { atMs: startedAtMs, text: simulationNotice(source.container) },
  ]
  const beats = Math.floor((untilMs - startedAtMs) / heartbeatMs)
  // Each line repeats the advice, because `--tail` and `--since` soon cut off the first lines.
  for (let beat = Math.max(1, beats - linesMax); beat <= beats; beat++)
    lines.push({ atMs: startedAtMs + beat * heartbeatMs, text: `${source.container}: simulated for ${beat} min. ${realContainersAdvice}` })
  if (finishedAtMs !== undefined && script.message === helmTestMessage) lines.push({ atMs: finishedAtMs, text: helmTestMessage })
  if (finishedAtMs !== undefined) lines.push({ atMs: finishedAtMs, text: `${source.container}: exited with code ${source.exitCode ?? 0}` })
  return lines
}

/** Streams the log. `read` returns the attempt's current state, or undefined once it is removed. */
export async function* simLogs(read: () => LogSource | undefined, options: LogOptions, clock: Clock): AsyncIterable<Uint8Array> {
  const { sinceMs, tailLines, timestamps, follow, isOneShot, signal, stream } = options
  if (stream === 'Stderr') return
  let budget = options.limitBytes ?? Number.POSITIVE_INFINITY
  let written = 0
  let first = true
  for (let source = read(); source; source = read()) {
    const all = linesOf(source, clock.now())
    const fresh = first ? tailOf(all, sinceMs, tailLines) : all.slice(written)
    // No real output will ever follow, so waiting would look like a hang.
    const endsEarly = follow && isOneShot && source.isEndless && source.script.logs === undefined
    if (endsEarly && fresh.length === 0) fresh.push({ atMs: clock.now(), text: simulationNotice(source.container) })
    first = false
    written = all.length
    if (fresh.length > 0) {
      const chunk = encoder.encode(fresh.map((line) => textOf(line, timestamps)).join('')).subarray(0, budget)
      budget -= chunk.length
      if (chunk.length > 0) yield chunk
    }
    if (!follow || endsEarly || source.finishedAtMs !== undefined || budget <= 0 || signal?.aborted) return
    await sleepWith(clock, 1_000, signal).catch(() => undefined)
  }
}

function tailOf(lines: readonly Line[], sinceMs: number | undefined, tailLines: number | undefined): Line[] {
  const recent = sinceMs === undefined ? lines : lines.filter((line) => line.atMs >= sinceMs)
  return tailLines === undefined ? [...recent] : tailLines === 0 ? [] : recent.slice(-tailLines)
}

function textOf({ atMs, text }: Line, timestamps: boolean | undefined): string {
  return timestamps ? `${new Date(atMs).toISOString().replace('Z', '000000Z')} ${text}\n` : `${text}\n`
}
