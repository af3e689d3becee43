import { figureLine } from './processes.js'
import { missedStatus } from './results/format.js'

/** Prints a figure with its requirement, and makes the benchmark fail if the figure misses it. */
export function check(name: string, value: number, unit: string, bound: 'at most' | 'under', limit: number): void {
  const met = bound === 'under' ? value < limit : value <= limit
  console.log(`${figureLine(name, value, unit.padEnd(11))}  ${bound} ${limit}: ${met ? 'met' : 'MISSED'}`)
  if (!met) process.exitCode ??= missedStatus
}
