/** The blocking audit modes, in which a request waits until its events are written. */
import type { AuditEvent, AuditSink } from './event.js'
import { messageOf } from '../../base/errors.js'

export interface AuditBackend {
  /** Called with the number of events that could not be written, and the reason. */
  readonly lost: (count: number, why: string) => void
  send(events: readonly AuditEvent[]): Promise<void>
  /** Writes synchronously, if the backend can. */
  append?(events: readonly AuditEvent[]): void
}

/** With `strict`, a request fails if one of its events cannot be written. */
export function blockingSink(strict: boolean, { lost, send, append }: AuditBackend): AuditSink {
  const failed = (count: number, error: unknown) => {
    lost(count, messageOf(error))
    return !strict
  }
  return {
    write(events) {
      if (!append)
        return send(events).then(
          () => true,
          (error: unknown) => failed(events.length, error),
        )
      try {
        append(events)
        return true
      } catch (error) {
        return failed(events.length, error)
      }
    },
    close: () => Promise.resolve(),
  }
}
