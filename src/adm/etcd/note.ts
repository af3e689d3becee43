/** The note that `restore` and `recover` leave in the new data until they have finished, so that the next run can continue. */
import type { History } from '../../storage/etcd/fence/history.js'

export interface Recovery {
  /** The survivor whose data is used. */
  readonly member: string
  /** The last revision that the survivor had. */
  readonly revision: number
  /** The members that have yet to rejoin: client URLs on a host, and host names in a lab. */
  readonly toRejoin: readonly string[]
  /** True if an interrupted run had already replaced the data. */
  readonly resumed: boolean
}

/** A note of Quorate 0.5.0 has no history. */
export type Note = { readonly history?: History } & (
  | { readonly kind: 'restore'; readonly digest: string }
  | { readonly kind: 'recover'; readonly recovery: Recovery }
)

export function noteText(note: Note): string {
  return JSON.stringify(note)
}

/** Also reads the notes of Quorate 0.5.0: the snapshot's digest for a restore, and the result for a recovery. */
export function parseNote(text: string | undefined): Note | undefined {
  if (text === undefined) return undefined
  if (!text.startsWith('{')) return { kind: 'restore', digest: text }
  const fields = JSON.parse(text) as Note | Recovery
  return 'kind' in fields ? fields : { kind: 'recover', recovery: fields }
}
