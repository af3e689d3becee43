/** Updates the tables of feature gates. Each table groups the names under "STAGE on|off [locked]". */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

export type DescribedGates = Readonly<Record<string, { readonly stage: string; readonly enabled: boolean; readonly locked: boolean }>>
type Entry = readonly [name: string, group: string]

function read(file: string): Entry[] {
  const groups = JSON.parse(readFileSync(file, 'utf8')) as Record<string, string[]>
  return Object.entries(groups).flatMap(([group, names]) => names.map((name): Entry => [name, group]))
}

function write(file: string, entries: readonly Entry[]): void {
  const groups = [...new Set(entries.map(([, group]) => group))].sort()
  const namesIn = (group: string) => [...new Set(entries.filter((entry) => entry[1] === group).map(([name]) => name))].sort()
  writeFileSync(file, `${JSON.stringify(Object.fromEntries(groups.map((group) => [group, namesIn(group)])), null, 2)}\n`)
}

/** Returns the part of a group that decides which values a gate accepts. */
const rulesOf = (group: string | undefined) => group?.slice(group.indexOf(' '))

/** A gate that is removed, locked or given another default moves to earlier-gates.json, so that its old values are still accepted. */
export function updateGates(directory: string, gates: DescribedGates): void {
  const current = new Map(
    Object.entries(gates).map(([name, { stage, enabled, locked }]) => [
      name,
      `${stage.toLowerCase() || 'ga'} ${enabled ? 'on' : 'off'}${locked ? ' locked' : ''}`,
    ]),
  )
  const currentFile = join(directory, 'gates.json')
  const earlierFile = join(directory, 'earlier-gates.json')
  const changed = read(currentFile).filter(([name, group]) => rulesOf(current.get(name)) !== rulesOf(group))
  write(earlierFile, [...read(earlierFile), ...changed])
  write(currentFile, [...current])
}
