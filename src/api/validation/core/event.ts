/** Validates Events. The rules are stricter for events with an eventTime, and strictest for those written through events.k8s.io/v1. */
import type { Event } from '../../types/core-v1.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { isQualifiedName, mustBeQualified, utf8Length } from '../names.js'

const lengthMax = 128
const messageLengthMax = 1024
const types = new Set(['Normal', 'Warning'])

/** An event belongs in its object's namespace, or in "default" for a cluster-scoped object. */
function validateEventNamespace(faults: FieldErrors, { metadata: { namespace = '' }, involvedObject, eventTime }: Event): void {
  const about = involvedObject?.namespace ?? ''
  const isRight = eventTime
    ? about !== '' || namespace === 'default' || namespace === 'kube-system'
    : about === namespace || (about === '' && namespace === 'default')
  if (!isRight) faults.invalid('involvedObject.namespace', about, 'does not match event.namespace')
}

function eventFaults(faults: FieldErrors, event: Event, controllerPath: string): void {
  validateEventNamespace(faults, event)
  if (!event.eventTime) return
  const { reportingComponent: controller = '', message = '' } = event
  if (controller === '') faults.required(controllerPath)
  if (!isQualifiedName(controller)) mustBeQualified(faults, controllerPath, controller)
  for (const name of ['reportingInstance', 'action', 'reason'] as const) {
    const value = event[name] ?? ''
    if (value === '') faults.required(name)
    if (utf8Length(value) > lengthMax) faults.invalid(name, value, `can have at most ${lengthMax} characters`)
  }
  if (utf8Length(message) > messageLengthMax) faults.invalid('message', message, `can have at most ${messageLengthMax} characters`)
}

const coreFaults = (faults: FieldErrors, event: Event) => eventFaults(faults, event, 'reportingComponent')

export const eventRules: KindRules<Event> = { create: coreFaults, update: coreFaults }

function seriesFaults(faults: FieldErrors, { series }: Event): void {
  if (!series) return
  if ((series.count ?? 0) < 2) faults.invalid('series.count', series.count ?? 0, 'should be at least 2')
  if (!series.lastObservedTime) faults.required('series.lastObservedTime')
}

/** Rejects the legacy fields that events.k8s.io/v1 has deprecated. */
function validateLegacyFieldsUnset(faults: FieldErrors, { firstTimestamp, lastTimestamp, count, source }: Event): void {
  const unset = (path: string, value: unknown) => value && faults.invalid(path, value, 'needs to be unset')
  unset('firstTimestamp', firstTimestamp)
  unset('lastTimestamp', lastTimestamp)
  unset('count', count)
  unset('source', source?.component || source?.host)
}

/** The immutable fields. Only the series can change. */
const fixed: readonly (readonly [member: keyof Event, path?: string])[] = [
  ...(['involvedObject', 'reason', 'message', 'source', 'firstTimestamp', 'lastTimestamp', 'count', 'type'] as const).map(
    (member) => [member] as const,
  ),
  ...(['eventTime', 'action', 'related', 'reportingInstance'] as const).map((member) => [member] as const),
  ['reportingComponent', 'reportingController'],
]

/** The rules for events written through events.k8s.io/v1. They run on the stored core/v1 form. */
export const newEventRules: KindRules<Event> = {
  create(faults, event) {
    eventFaults(faults, event, 'reportingController')
    seriesFaults(faults, event)
    if (!event.eventTime) faults.required('eventTime')
    const { type = '' } = event
    if (!types.has(type)) faults.invalid('type', type, `has invalid value: ${type}`)
    validateLegacyFieldsUnset(faults, event)
  },
  update(faults, event, old) {
    eventFaults(faults, event, 'reportingController')
    if (!sameJson(event.series, old.series)) seriesFaults(faults, event)
    for (const [member, path = member] of fixed)
      if (!sameJson(event[member] || null, old[member] || null)) faults.invalid(path, event[member] ?? null, immutable)
  },
}
