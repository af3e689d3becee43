/** The record of one round: what clients asked and saw, and what the store itself logged. Objects do not exist when a round begins. */

/** One version of an object. Every write request carries a value that no other request has. */
export interface Version {
  readonly name: string
  readonly revision: number
  readonly value: string
}

/** A write in the store's own history, or a watch event. The event of a deletion has the last value of the object. */
export interface Change extends Version {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'
}

export interface LoggedChange extends Change {
  readonly uid: string
  /** The value that a patch says it replaced. */
  readonly previous?: string
}

/** `Rejected` is any other 4xx. `Unknown` is a 5xx or no response: the write may take effect at any later time. */
export type Outcome = 'Ok' | 'NotFound' | 'AlreadyExists' | 'Conflict' | 'Rejected' | 'Unknown'

interface Timed {
  readonly server: number
  /** Positions in one sequence of all requests and responses. */
  readonly call: number
  readonly return: number
}

export interface Operation extends Timed {
  readonly kind: 'get' | 'create' | 'update' | 'patch' | 'delete'
  readonly name: string
  readonly outcome: Outcome
  /** The resourceVersion that an update or a delete required. */
  readonly expect?: number
  /** The value that was sent or read. */
  readonly value?: string
  /** The resourceVersion in the response. */
  readonly revision?: number
  /** The UID of the object that a delete removed. */
  readonly uid?: string
}

/** A consistent list, or the initial events of a watch. */
export interface Snapshot extends Timed {
  readonly revision: number
  readonly items: readonly Version[]
}

export interface Bookmark {
  readonly type: 'BOOKMARK'
  readonly revision: number
}

/** One watch request, from its resourceVersion until it ended. */
export interface Watch {
  readonly server: number
  readonly from: number
  readonly events: (Change | Bookmark)[]
  /** It ended with 410. */
  expired?: boolean
}

export interface History {
  readonly names: readonly string[]
  readonly operations: Operation[]
  readonly snapshots: Snapshot[]
  readonly watches: Watch[]
  /** Read from the store directly, in revision order. */
  readonly log: LoggedChange[]
  readonly faults: { readonly name: string; readonly at: number }[]
}

export interface Violation {
  readonly kind:
    | 'rejected write applied'
    | 'write applied twice'
    | 'acknowledged write lost'
    | 'write without a request'
    | 'not linearizable'
    | 'linearizability undecided'
    | 'wrong snapshot'
    | 'watch gap'
    | 'too little progress'
  readonly detail: string
}
