import { figureLine } from './processes.js'
import { missedStatus, skippedStatus } from './results/format.js'

/** Prints why this machine cannot run the benchmark, and marks it as skipped. */
export function skip(reason: string): void {
  console.log(`Skipped: ${reason}.`)
  process.exitCode = skippedStatus
}

/** Prints a figure with its requirement, and makes the benchmark fail if the figure misses it. */
export function check(name: string, value: number, unit: string, bound: 'at most' | 'under' | 'at least', limit: number): void {
  const met = { under: value < limit, 'at most': value <= limit, 'at least': value >= limit }[bound]
  console.log(`${figureLine(name, value, unit.padEnd(11))}  ${bound} ${limit}: ${met ? 'met' : 'MISSED'}`)
  if (!met) process.exitCode ??= missedStatus
}
