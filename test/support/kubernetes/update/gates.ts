/** Updates the table of feature gates, which groups the names under "STAGE on|off [locked]". */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'

export type DescribedGates = Readonly<Record<string, { readonly stage: string; readonly enabled: boolean; readonly locked: boolean }>>
type Entry = readonly [name: string, group: string]

function write(file: string, entries: readonly Entry[]): void {
  const groups = [...new Set(entries.map(([, group]) => group))].sort()
  const namesIn = (group: string) => [...new Set(entries.filter((entry) => entry[1] === group).map(([name]) => name))].sort()
  writeFileSync(file, `${JSON.stringify(Object.fromEntries(groups.map((group) => [group, namesIn(group)])), null, 2)}\n`)
}

export function updateGates(directory: string, gates: DescribedGates): void {
  const current = new Map(
    Object.entries(gates).map(([name, { stage, enabled, locked }]) => [
      name,
      `${stage.toLowerCase() || 'ga'} ${enabled ? 'on' : 'off'}${locked ? ' locked' : ''}`,
    ]),
  )
  write(join(directory, 'gates.json'), [...current])
}
