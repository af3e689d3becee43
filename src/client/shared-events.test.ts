import { expect, it } from 'vitest'
import { SharedEvents } from './shared-events.js'

const lineOf = (name: string): string => JSON.stringify({ type: 'ADDED', object: { metadata: { name } } })

it('returns one object for equal lines', () => {
  const events = new SharedEvents()
  const first = events.parse(lineOf('a'))
  expect(first).toEqual({ type: 'ADDED', object: { metadata: { name: 'a' } } })
  expect(events.parse(lineOf('b'))).not.toEqual(first)
  expect(events.parse(lineOf('a'))).toBe(first)
})

it('forgets the events of earlier turns', async () => {
  const events = new SharedEvents()
  const first = events.parse(lineOf('a'))
  await new Promise(setImmediate)
  expect(events.parse(lineOf('a'))).not.toBe(first)
})

it('remembers a limited number of events', () => {
  const events = new SharedEvents()
  for (let i = 0; i < 2_000; i++) events.parse(lineOf(`filler-${i}`))
  expect(events.parse(lineOf('a'))).not.toBe(events.parse(lineOf('a')))
})
