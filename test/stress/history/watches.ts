/** Compares watches and lists with the store's log. */
import type { Change, History, Version, Violation, Watch } from './history.js'

const describeVersion = ({ name, revision, value }: Version): string => `${name}=${value}@${revision}`
const describeChange = (change: Change | undefined): string => (change ? `${change.type} ${describeVersion(change)}` : 'nothing')

/** A watch must deliver the log from its resourceVersion on, without a gap, a repeat or a bookmark that overtakes an event. */
export function checkWatches({ watches, log }: History): Violation[] {
  return watches.flatMap((watch): Violation[] => {
    const gap = firstGap(watch, log)
    return gap ? [{ kind: 'watch gap', detail: `the watch on server ${watch.server} from ${watch.from} ${gap}` }] : []
  })
}

function firstGap({ from, events }: Watch, log: readonly Change[]): string | undefined {
  let at = log.findLastIndex(({ revision }) => revision <= from) + 1
  let position = from
  for (const event of events) {
    const due = log[at]
    const isRight =
      event.type === 'BOOKMARK'
        ? event.revision >= position && (!due || due.revision > event.revision)
        : describeChange(event) === describeChange(due)
    if (!isRight) return `got ${JSON.stringify(event)} after revision ${position}, when ${describeChange(due)} was due`
    if (event.type !== 'BOOKMARK') at++
    position = event.revision
  }
  return undefined
}

/** A list must show all objects as they were at its one resourceVersion. */
export function checkSnapshots({ snapshots, log }: History): Violation[] {
  const violations: Violation[] = []
  const state = new Map<string, Version>()
  const describe = (items: Iterable<Version>) => [...items].map(describeVersion).sort().join(' ')
  let at = 0
  for (const { revision, items, server } of snapshots.toSorted((a, b) => a.revision - b.revision)) {
    for (let change = log[at]; change && change.revision <= revision; change = log[++at]) {
      if (change.type === 'DELETED') state.delete(change.name)
      else state.set(change.name, change)
    }
    const [shown, stored] = [describe(items), describe(state.values())]
    if (shown !== stored)
      violations.push({ kind: 'wrong snapshot', detail: `server ${server} showed [${shown}] at ${revision}; the store had [${stored}]` })
  }
  return violations
}
