/** Reads a ResourceQuota from its description. */
import type { Shown } from './printed-object.js'

export function describedQuota(lines: readonly string[]): Shown {
  const rows = lines
    .map((line) => line.split(/ +/))
    .filter(([, ...amounts]) => amounts.length === 2 && amounts.every((each) => /^\d/.test(each)))
  const column = (at: number): Record<string, string> => Object.fromEntries(rows.map((row) => [row[0], row[at]]))
  return { spec: { hard: column(2) }, status: { used: column(1), hard: column(2) } }
}
