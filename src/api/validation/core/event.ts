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
function validateEventNamespace(errors: FieldErrors, { metadata: { namespace = '' }, involvedObject, eventTime }: Event): void {
  const about = involvedObject?.namespace ?? ''
  const isRight = eventTime
    ? about !== '' || namespace === 'default' || namespace === 'kube-system'
    : about === namespace || (about === '' && namespace === 'default')
  if (!isRight) errors.invalid('involvedObject.namespace', about, 'does not match event.namespace')
}

function validateEvent(errors: FieldErrors, event: Event, controllerPath: string): void {
  validateEventNamespace(errors, event)
  if (!event.eventTime) return
  const { reportingComponent: controller = '', message = '' } = event
  if (controller === '') errors.required(controllerPath)
  if (!isQualifiedName(controller)) mustBeQualified(errors, controllerPath, controller)
  for (const name of ['reportingInstance', 'action', 'reason'] as const) {
    const value = event[name] ?? ''
    if (value === '') errors.required(name)
    if (utf8Length(value) > lengthMax) errors.invalid(name, value, `can have at most ${lengthMax} characters`)
  }
  if (utf8Length(message) > messageLengthMax) errors.invalid('message', message, `can have at most ${messageLengthMax} characters`)
}

const validateCore = (errors: FieldErrors, event: Event) => validateEvent(errors, event, 'reportingComponent')

export const eventRules: KindRules<Event> = { create: validateCore, update: validateCore }

function validateSeries(errors: FieldErrors, { series }: Event): void {
  if (!series) return
  if ((series.count ?? 0) < 2) errors.invalid('series.count', series.count ?? 0, 'should be at least 2')
  if (!series.lastObservedTime) errors.required('series.lastObservedTime')
}

/** Rejects the legacy fields that events.k8s.io/v1 has deprecated. */
function validateLegacyFieldsUnset(errors: FieldErrors, { firstTimestamp, lastTimestamp, count, source }: Event): void {
  const unset = (path: string, value: unknown) => value && errors.invalid(path, value, 'needs to be unset')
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
  create(errors, event) {
    validateEvent(errors, event, 'reportingController')
    validateSeries(errors, event)
    if (!event.eventTime) errors.required('eventTime')
    const { type = '' } = event
    if (!types.has(type)) errors.invalid('type', type, `has invalid value: ${type}`)
    validateLegacyFieldsUnset(errors, event)
  },
  update(errors, event, old) {
    validateEvent(errors, event, 'reportingController')
    if (!sameJson(event.series, old.series)) validateSeries(errors, event)
    for (const [member, path = member] of fixed)
      if (!sameJson(event[member] || null, old[member] || null)) errors.invalid(path, event[member] ?? null, immutable)
  },
}
