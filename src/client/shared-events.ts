/**
 * Parses a watch event once for all components of a process. The controller manager and the scheduler both watch every pod and node,
 * so their informers then hold one copy of each object instead of two.
 */
import type { KubeObject } from '../api/object.js'

/** One line of a watch stream. */
export interface ParsedEvent {
  readonly type: string
  readonly object: unknown
}

/** The total length of the lines in one generation. Two watches in one process receive an event within a turn of the event loop. */
const generationLengthMax = 2 ** 20

/** The objects that it returns are shared, so callers must not change them. They have no `metadata.managedFields`. */
export class SharedEvents {
  #young = new Map<string, ParsedEvent>()
  #old = new Map<string, ParsedEvent>()
  #youngLength = 0

  parse(line: string): ParsedEvent {
    const known = this.#young.get(line) ?? this.#old.get(line)
    if (known) return known
    const event = JSON.parse(line) as ParsedEvent
    const { metadata } = event.object as Partial<KubeObject>
    if (metadata?.managedFields) metadata.managedFields = undefined
    this.#remember(line, event)
    return event
  }

  #remember(line: string, event: ParsedEvent): void {
    if (this.#youngLength > generationLengthMax) {
      this.#old = this.#young
      this.#young = new Map()
      this.#youngLength = 0
    }
    this.#young.set(line, event)
    this.#youngLength += line.length
  }
}
