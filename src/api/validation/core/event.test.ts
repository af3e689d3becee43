import { expect, it } from 'vitest'
import type { Event } from '../../types/core-v1.js'
import { FieldErrors } from '../field-errors.js'
import { validationErrors } from '../testdata/validate.js'
import { newEventRules } from './event.js'

const event = (more: Partial<Event> = {}): Event => ({
  metadata: { name: 'e', namespace: 'ns' },
  involvedObject: { kind: 'Pod', namespace: 'ns' },
  ...more,
})
const full = {
  action: 'A',
  reason: 'R',
  reportingComponent: 'c',
  reportingInstance: 'i',
  type: 'Normal',
  eventTime: '2026-01-01T00:00:00.000000Z',
}

it('legacy events need only a matching namespace, and events with eventTime need more fields', () => {
  expect(validationErrors('/events', event())).toEqual([])
  expect(validationErrors('/events', event({ involvedObject: { namespace: 'other' } }))).toEqual(['Invalid involvedObject.namespace'])
  expect(validationErrors('/events', event({ ...full, involvedObject: { namespace: 'other' }, count: 1 }))).toEqual([])
  expect(validationErrors('/events', event({ ...full, action: '' }))).toEqual(['Required action'])
})

it('events.k8s.io/v1 requires the new fields and allows only the series to change', () => {
  const errorsOf = (now: Event, old?: Event) => {
    const errors = new FieldErrors()
    if (old) newEventRules.update(errors, now, old)
    else newEventRules.create(errors, now)
    return errors.list.map(({ reason, path }) => `${reason.replace('FieldValue', '')} ${path}`)
  }
  expect(errorsOf(event())).toEqual(['Required eventTime', 'Invalid type'])
  expect(errorsOf(event({ ...full, count: 1 }))).toEqual(['Invalid count'])
  const series = { count: 2, lastObservedTime: full.eventTime }
  expect(errorsOf(event({ ...full, series }), event(full))).toEqual([])
  expect(errorsOf(event({ reportingComponent: '', reportingInstance: '' }), event())).toEqual([])
  expect(errorsOf(event({ ...full, message: 'm', series: { count: 1 } }), event(full))).toEqual([
    'Invalid series.count',
    'Required series.lastObservedTime',
    'Invalid message',
  ])
})
