/** Runs Porcupine on the operations of each object. The model of an object is in porcupine/main.go. */
import { join } from 'node:path'
import { isOnPath, must } from '../../support/programs.js'
import type { History, LoggedChange, Operation, Violation } from './history.js'

export const goMissing = isOnPath('go') ? undefined : 'Go is not on the PATH, and the linearizability checker is a Go program'

/** Builds the checker into a directory and returns its path. */
export async function buildPorcupine(dir: string): Promise<string> {
  const binary = join(dir, 'porcupine')
  await must('go', ['build', '-buildvcs=false', '-o', binary, '.'], { cwd: join(import.meta.dirname, 'porcupine'), timeoutMs: 10 * 60_000 })
  return binary
}

/**
 * The store's log settles which writes of unknown outcome took effect, which keeps the search small. Those may take effect at any time
 * after their request; the others are left out. A list counts as a read of every object.
 */
export async function checkLinearizability(
  porcupine: string,
  { names, operations, snapshots }: History,
  applied: ReadonlyMap<Operation, LoggedChange>,
): Promise<Violation[]> {
  const operationsOf = (name: string) => [
    ...operations.flatMap((operation) => (operation.name === name ? settled(operation, applied.get(operation)) : [])),
    ...snapshots.map(({ items, call, return: end }) => {
      const item = items.find((each) => each.name === name)
      return { ...item, kind: 'get', outcome: item ? 'Ok' : 'NotFound', call, return: end }
    }),
  ]
  const input = JSON.stringify(Object.fromEntries(names.map((name) => [name, operationsOf(name)])))
  const results = JSON.parse(await must(porcupine, [], { input, timeoutMs: 15 * 60_000 })) as Record<string, string>
  return names
    .filter((name) => results[name] !== 'Ok')
    .map((name) => ({ kind: results[name] === 'Illegal' ? 'not linearizable' : 'linearizability undecided', detail: `object ${name}` }))
}

function settled(operation: Operation, change: LoggedChange | undefined): object[] {
  const { outcome, expect, revision } = operation
  // A write without a precondition gets a conflict when the server gives up retrying, which says nothing about the state.
  if (outcome === 'Rejected' || (outcome === 'Conflict' && expect === undefined) || (outcome === 'Unknown' && !change)) return []
  const effect = { ...operation, revision: revision ?? change?.revision, previous: change?.previous }
  return [outcome === 'Unknown' ? { ...effect, outcome: 'Ok', return: Number.MAX_SAFE_INTEGER } : effect]
}
