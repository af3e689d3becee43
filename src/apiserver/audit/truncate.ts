import { stringifyJson } from '../../api/codec/exact-json.js'
import type { AuditEvent, AuditSink } from './event.js'

const sizeOf = (event: AuditEvent): number => new TextEncoder().encode(stringifyJson(event)).length

/** Implements --audit-*-truncate-enabled. An oversized event loses its objects, and is dropped if it is still too large. */
export function truncated(sink: AuditSink, maxEventBytes: number, dropped: (count: number, why: string) => void): AuditSink {
  const fit = (event: AuditEvent): AuditEvent[] => {
    if (sizeOf(event) <= maxEventBytes) return [event]
    const { requestObject: _, responseObject: __, ...rest } = event
    const smaller = { ...rest, annotations: { ...event.annotations, 'audit.k8s.io/truncated': 'true' } }
    if (sizeOf(smaller) <= maxEventBytes) return [smaller]
    dropped(1, 'the event is too large even without its request and response objects')
    return []
  }
  return { write: (events) => sink.write(events.flatMap(fit)), close: () => sink.close() }
}
