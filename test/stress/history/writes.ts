/** Matches the writes in the store's log with the requests that made them. */
import type { History, LoggedChange, Operation, Violation } from './history.js'

export interface Attribution {
  /** The requests that took effect. */
  readonly applied: Map<Operation, LoggedChange>
  readonly violations: Violation[]
}

export function attributeWrites({ operations, log }: History): Attribution {
  const applied = new Map<Operation, LoggedChange>()
  const violations: Violation[] = []
  const report = (kind: Violation['kind'], ...evidence: unknown[]) => void violations.push({ kind, detail: JSON.stringify(evidence) })
  const writes = operations.filter(({ kind }) => kind !== 'get').sort((a, b) => a.call - b.call)
  const byValue = new Map(writes.map((write) => [write.value, write]))
  const deletes = writes.filter(({ kind }) => kind === 'delete')
  const revisions = new Map<string, number>()
  for (const change of log) {
    const unused = () => deletes.filter((each) => each.name === change.name && !applied.has(each))
    const request = change.type === 'DELETED' ? deleteOf(change, revisions.get(change.name), unused()) : byValue.get(change.value)
    revisions.set(change.name, change.revision)
    if (request?.name !== change.name) report('write without a request', change)
    else if (applied.has(request)) report('write applied twice', request, applied.get(request), change)
    else {
      applied.set(request, change)
      if (request.outcome !== 'Ok' && request.outcome !== 'Unknown') report('rejected write applied', request, change)
    }
  }
  for (const write of writes) if (write.outcome === 'Ok' && !applied.has(write)) report('acknowledged write lost', write)
  return { applied, violations }
}

/**
 * A delete carries no value. An acknowledged one names the UID; otherwise any delete of unknown outcome whose precondition held may
 * be the cause. The most specific and then the earliest one leaves the most freedom to the others.
 */
function deleteOf({ uid }: LoggedChange, revision: number | undefined, deletes: readonly Operation[]): Operation | undefined {
  const unknown = deletes.filter(({ outcome }) => outcome === 'Unknown')
  return (
    deletes.find((each) => each.uid === uid) ??
    unknown.find(({ expect }) => expect === revision) ??
    unknown.find(({ expect }) => expect === undefined)
  )
}
