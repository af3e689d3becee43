/** The counterparts of client-go's two recorders: `eventRecorder` of tools/record, and `actionRecorder` of tools/events. */
import type { Event, ObjectReference } from '../../api/types/core-v1.js'
import type { ObjectMeta } from '../../api/types/meta-v1.js'
import { isSubdomain, utf8Length } from '../../api/validation/names.js'
import { microTimestamp, timestamp } from '../../base/clock.js'
import type { ActionRecorder, EventObject, EventRecorder } from '../event-recorder.js'
import { EventCorrelator } from './correlator.js'
import { hashOf } from './hash.js'
import { SeriesCorrelator } from './series.js'
import { EventWriter, type EventWriterOptions, type WriteLimits } from './writer.js'

/** The queue is as long as that of tools/record. */
const eventLimits: WriteLimits = { queuedMax: 1000, inFlightMax: 8 }
/**
 * tools/events has no limit on pending writes. This queue holds three writes for each of 150,000 pods, the most that Kubernetes supports.
 * The scheduler has as many bindings in flight, so its events keep pace with them.
 */
const actionLimits: WriteLimits = { queuedMax: 500_000, inFlightMax: 64 }
const noteBytesMax = 1024
const nanosecondsPerMs = 1_000_000

export interface EventRecorderOptions extends EventWriterOptions {
  /** The reporting component, such as "deployment-controller" or "kubelet". */
  readonly component: string
  /** The reporting host, for components that run on every node. */
  readonly host?: string
}

export function eventRecorder(options: EventRecorderOptions): EventRecorder {
  const { clock, component, host, signal, dropsEvents } = options
  const writer = new EventWriter(options, eventLimits)
  const metadataFor = eventNamer(options)
  // Created on first use, because its caches are large and most recorders never receive an event.
  let correlator: EventCorrelator | undefined
  return {
    event(about, type, reason, message, fieldPath) {
      if (signal?.aborted || dropsEvents) return
      const now = timestamp(clock.now())
      const event: Event = {
        metadata: metadataFor(about),
        involvedObject: { ...referenceTo(about), fieldPath },
        type,
        reason,
        message,
        count: 1,
        firstTimestamp: now,
        lastTimestamp: now,
        source: { component, ...(host ? { host } : {}) },
        reportingComponent: component,
        reportingInstance: host ?? '',
      }
      correlator ??= new EventCorrelator()
      // Correlating first keeps rate-limited events from filling the queue.
      const write = correlator.correlate(event, clock.now())
      if (write) writer.add(write)
    },
  }
}

/** Requires `host`, which is part of `reportingInstance`. */
export function actionRecorder(options: EventRecorderOptions & { readonly host: string }): ActionRecorder {
  const { clock, host, signal, dropsEvents } = options
  const series = new SeriesCorrelator(options, new EventWriter(options, actionLimits))
  const metadataFor = eventNamer(options)
  return {
    event(about, type, reason, message, { action, related, component = options.component }) {
      if (signal?.aborted || dropsEvents) return
      series.record({
        metadata: metadataFor(about),
        involvedObject: referenceTo(about),
        related: related && referenceTo(related),
        type,
        reason,
        message: noteOf(message),
        action,
        eventTime: microTimestamp(clock.now()),
        reportingComponent: component,
        reportingInstance: `${component}-${host}`,
      })
    },
  }
}

/**
 * Names an event after its object and the time in nanoseconds. A counter supplies the digits that the clock lacks. Each component starts
 * it at another value, because two of them can report on one object in the same millisecond.
 */
function eventNamer({ clock, random, component, host = '' }: EventRecorderOptions): (about: EventObject) => ObjectMeta {
  let serial = hashOf(`${host}/${component}`)
  return ({ metadata }) => {
    serial = (serial + 1) % nanosecondsPerMs
    const nanoseconds = BigInt(Math.floor(clock.now())) * BigInt(nanosecondsPerMs) + BigInt(serial)
    const name = `${metadata.name}.${nanoseconds.toString(16)}`
    return { name: isSubdomain(name) ? name : random.uuid(), namespace: metadata.namespace || 'default' }
  }
}

/** Shortens a message that the API server would reject in an event with an action. */
function noteOf(message: string): string {
  if (utf8Length(message) <= noteBytesMax) return message
  const ellipsis = ' ...'
  const { read } = new TextEncoder().encodeInto(message, new Uint8Array(noteBytesMax - ellipsis.length))
  return message.slice(0, read) + ellipsis
}

function referenceTo({ apiVersion, kind, metadata }: EventObject): ObjectReference {
  const { namespace, name, uid, resourceVersion } = metadata
  return { apiVersion, kind, namespace, name, uid, resourceVersion }
}
