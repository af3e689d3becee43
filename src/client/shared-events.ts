/**
 * Parses a watch event once for all components of a process. The controller manager and the scheduler both watch every pod and node,
 * so their informers then hold one copy of each object instead of two.
 */

/** One line of a watch stream. */
export interface ParsedEvent {
  readonly type: string
  readonly object: unknown
}

/** Limits the memory for the initial events of a watch, which can all arrive in one turn. */
const eventsMax = 2_000

/** The objects that it returns are shared, so callers must not change them, except to compact them (informers/compact.ts). */
export class SharedEvents {
  /** Two watches in one process receive an event in the same turn of the event loop. Lines that are kept longer burden the collector. */
  #ofThisTurn: Map<string, ParsedEvent> | undefined

  parse(line: string): ParsedEvent {
    const events = this.#ofThisTurn ?? this.#beginTurn()
    const known = events.get(line)
    if (known) return known
    const event = JSON.parse(line) as ParsedEvent
    if (events.size < eventsMax) events.set(line, event)
    return event
  }

  #beginTurn(): Map<string, ParsedEvent> {
    this.#ofThisTurn = new Map()
    setImmediate(() => {
      this.#ofThisTurn = undefined
    })
    return this.#ofThisTurn
  }
}
