/** Collects the figures to publish in a benchmark's process, and passes them to the runner in the file that BENCH_OUTPUT names. */
import { writeFileSync } from 'node:fs'
import { usedSettings } from '../settings.js'
import type { Figure, Measurements } from './format.js'

const figures: Record<string, Figure> = {}

/** Records the rounds of one cell in the benchmark's table. */
export function record(name: string, rounds: readonly number[], unit: string, column = 'Quorate', limit?: string): void {
  const columns = { ...figures[name]?.columns, [column]: rounds.map((value) => Number(value.toPrecision(6))) }
  figures[name] = limit ? { unit, limit, columns } : { unit, columns }
  const output = process.env['BENCH_OUTPUT']
  if (output) writeFileSync(output, JSON.stringify({ settings: usedSettings, figures } satisfies Measurements))
}
