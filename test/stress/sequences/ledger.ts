/** Decides which writes of one sequential client must exist, and which must not. Times are monotonic milliseconds. */
import { Violation } from './violation.js'

export interface Span {
  readonly from: number
  readonly to: number
}

export interface Write extends Span {
  readonly name: string
  /** The HTTP status, or 0 if no response arrived. */
  readonly status: number
}

/**
 * A command that replaces the store's data with an earlier state. A takeover is a restore beside a cluster that keeps its quorum. Both can
 * acknowledge writes until one is fenced, so the command of a takeover or an unfence lasts until then.
 */
export interface Rewind {
  readonly kind: 'restore' | 'failed restore' | 'recover' | 'takeover' | 'unfence'
  /** The earlier state has each write that was acknowledged before this span, and none that was sent after it. */
  readonly state: Span
  readonly command: Span
}

export class Ledger {
  readonly writes: Write[] = []
  readonly rewinds: Rewind[] = []

  get acknowledged(): Write[] {
    return this.writes.filter(({ status }) => status === 201)
  }

  /** The latest write that every consistent read must find. */
  get witness(): Write | undefined {
    return this.acknowledged.findLast((write) => !this.rewinds.some((rewind) => mayDiscard(rewind, write)))
  }

  /** Corrects a rewind after its end, or the operator's choice, has become known. */
  replace(rewind: Rewind, corrected: Rewind): void {
    this.rewinds.splice(this.rewinds.indexOf(rewind), 1, corrected)
  }

  /** Throws unless the history explains `found`, the names from a consistent list that was requested at `listedAt`. */
  check(found: ReadonlySet<string>, listedAt: number): void {
    const exists = ({ name }: Write): boolean => found.has(name)
    const isMissing = (write: Write): boolean => !exists(write)
    const acknowledged = this.acknowledged.filter(({ to }) => to < listedAt)
    const safeFrom = (rewinds: readonly Rewind[]): Write[] =>
      acknowledged.filter((write) => !rewinds.some((each) => mayDiscard(each, write)))
    expectNone('acknowledged but lost', safeFrom(this.rewinds).filter(isMissing))
    expectNone('rejected but stored', this.writes.filter(({ status }) => status >= 400 && status < 500).filter(exists))
    for (const rewind of this.rewinds) {
      const { kind, state, command } = rewind
      const own = safeFrom(this.rewinds.filter((other) => other !== rewind))
      const before = own.filter(({ to }) => to < command.from)
      expectNone('lost, although a later write was kept', before.slice(0, before.findLastIndex(exists) + 1).filter(isMissing))
      if (kind !== 'restore' && kind !== 'takeover') continue
      expectNone(
        'kept by the restore of an older snapshot',
        acknowledged.filter(({ from, to }) => from > state.to && to < command.from).filter(exists),
      )
      if (kind === 'takeover') continue
      // The first of these that exists went to the restored store, and so did all later ones.
      const after = own.filter(({ from }) => from > state.to)
      if (after.some(exists))
        expectNone('acknowledged by the restored store but lost', after.slice(after.findIndex(exists)).filter(isMissing))
    }
  }
}

/** The old store can acknowledge writes during a restore. During a recovery it cannot, because it has no quorum. */
function mayDiscard({ kind, state, command }: Rewind, write: Write): boolean {
  return write.to >= state.from && write.from <= (kind === 'recover' ? command.from : command.to)
}

function expectNone(problem: string, writes: readonly Write[]): void {
  if (writes.length > 0) throw new Violation('writes', `${writes.length} ${problem}, from ${writes[0]?.name} to ${writes.at(-1)?.name}`)
}
