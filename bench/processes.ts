/** Helpers that measure the memory and CPU time of processes and print the results. */
import { type ChildProcess, execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { readProcess } from '../scripts/processes.mjs'
import { realClock } from '../src/base/real-clock.js'

export const clock = realClock()
export const command = 'bin/quorate.js'

/** Formats one figure in the columns that all benchmarks share. */
export function figureLine(name: string, value: number, unit: string): string {
  return `${name.padEnd(44)} ${String(rounded(value)).padStart(9)} ${unit}`
}

export function figure(name: string, value: number, unit: string): void {
  console.log(figureLine(name, value, unit))
}

export const rounded = (value: number): number => (value >= 100 ? Math.round(value) : Math.round(value * 100) / 100)

export const secondsSince = (startedAtMs: number): number => (clock.monotonic() - startedAtMs) / 1000

/** Returns the sum of a measurement over several processes or cgroups. */
export const total = <T>(items: readonly T[], measure: (item: T) => number): number => items.reduce((sum, item) => sum + measure(item), 0)

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  return sorted[Math.floor(sorted.length / 2)] ?? Number.NaN
}

export async function end(child: ChildProcess): Promise<void> {
  child.kill('SIGTERM')
  if (child.exitCode === null && child.signalCode === null) await new Promise((resolve) => child.once('exit', resolve))
}

/** Resident memory of a process in MiB (Linux and macOS). */
export function rssMiB(pid: number): number {
  return Number(execFileSync('ps', ['-o', 'rss=', '-p', String(pid)], { encoding: 'utf8' })) / 1024
}

/** Returns the most resident memory that a process has ever had, in MiB (Linux). */
export function peakRssMiB(pid: number): number {
  return Number(/^VmHWM:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024
}

/** Returns the CPU seconds that a process has used so far (Linux). */
export function cpuSeconds(pid: number): number {
  const found = readProcess(pid)
  if (!found) throw new Error(`cannot read the CPU time of process ${pid} from /proc`)
  return found.ownCpu
}

/** Returns the CPU microseconds of a process's current threads (Linux). `cpuSeconds` counts in steps of 10 ms, but includes ended threads. */
export function cpuMicroseconds(pid: number): number {
  const threads = readdirSync(`/proc/${pid}/task`)
  return total(threads, (thread) => Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8'), 10)) / 1000
}

/** Polls until `done` returns true, and returns the elapsed time. Throws after `withinMs`. */
export async function until(what: string, withinMs: number, done: () => Promise<boolean>, intervalMs = 10): Promise<number> {
  const startedAtMs = clock.monotonic()
  while (clock.monotonic() - startedAtMs < withinMs) {
    if (await done().catch(() => false)) return clock.monotonic() - startedAtMs
    await clock.sleep(intervalMs)
  }
  throw new Error(`${what}: not within ${withinMs} ms`)
}
