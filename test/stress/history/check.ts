/** All checks of one round's history. */
import type { History, Violation } from './history.js'
import { checkLinearizability } from './linearizability.js'
import { checkSnapshots, checkWatches } from './watches.js'
import { attributeWrites } from './writes.js'

export const serverCount = 3

export async function checkHistory(porcupine: string, history: History): Promise<Violation[]> {
  const { applied, violations } = attributeWrites(history)
  return [...violations, ...checkWatches(history), ...checkSnapshots(history), ...(await checkLinearizability(porcupine, history, applied))]
}

/** An empty history passes every check, so a round must have done enough on every server to prove something. */
export function checkProgress({ operations, snapshots, watches, faults }: History): Violation[] {
  const counts: [what: string, count: number, needed: number][] = [['faults', faults.length, 5]]
  for (let server = 0; server < serverCount; server++) {
    const succeeded = operations.filter((each) => each.server === server && each.outcome === 'Ok')
    const reads = succeeded.filter(({ kind }) => kind === 'get').length
    const events = watches.flatMap((each) => (each.server === server ? each.events : [])).filter(({ type }) => type !== 'BOOKMARK')
    counts.push(
      [`acknowledged writes on server ${server}`, succeeded.length - reads, 50],
      [`reads on server ${server}`, reads, 10],
      [`lists on server ${server}`, snapshots.filter((each) => each.server === server).length, 5],
      [`watch events from server ${server}`, events.length, 50],
    )
  }
  return counts
    .filter(([, count, needed]) => count < needed)
    .map(([what, count, needed]) => ({ kind: 'too little progress', detail: `${count} ${what}; at least ${needed} are needed` }))
}

export function countsOf({ operations, snapshots, watches, faults }: History) {
  const writes = operations.filter(({ kind }) => kind !== 'get')
  const acknowledged = writes.filter(({ outcome }) => outcome === 'Ok').length
  const unknown = writes.filter(({ outcome }) => outcome === 'Unknown').length
  return {
    faults: faults.length,
    'acknowledged writes': acknowledged,
    'rejected writes': writes.length - acknowledged - unknown,
    'writes of unknown outcome': unknown,
    reads: operations.filter(({ kind, outcome }) => kind === 'get' && outcome !== 'Unknown').length,
    lists: snapshots.length,
    'watch events': watches.reduce((sum, { events }) => sum + events.length, 0),
    'expired watches': watches.filter(({ expired }) => expired).length,
  }
}
