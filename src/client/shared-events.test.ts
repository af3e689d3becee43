import { expect, it } from 'vitest'
import { SharedEvents } from './shared-events.js'

const lineOf = (name: string, data = ''): string =>
  JSON.stringify({ type: 'ADDED', object: { metadata: { name, managedFields: [{ manager: 'test' }] }, data } })

it('returns one object without managedFields for equal lines', () => {
  const events = new SharedEvents()
  const first = events.parse(lineOf('a'))
  expect(first).toEqual({ type: 'ADDED', object: { metadata: { name: 'a' }, data: '' } })
  expect(events.parse(lineOf('b'))).not.toEqual(first)
  expect(events.parse(lineOf('a'))).toBe(first)
})

it('forgets old events', () => {
  const events = new SharedEvents()
  const first = events.parse(lineOf('a'))
  for (let i = 0; i < 400; i++) events.parse(lineOf(`filler-${i}`, 'x'.repeat(10_000)))
  expect(events.parse(lineOf('a'))).not.toBe(first)
})
