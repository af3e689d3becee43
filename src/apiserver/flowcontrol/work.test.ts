import { expect, test } from 'vitest'
import { requestInfo } from '../request-info.js'
import { workOf } from './work.js'

const stored = { size: 4_000, bytes: 40_000_000, watcherCount: 0 }

test.each([
  ['', 10],
  ['limit=30', 3],
  ['limit=500&resourceVersion=0', 10],
  ['limit=500&continue=x', 50],
  ['limit=500&resourceVersion=7', 50],
  ['limit=500&resourceVersion=7&resourceVersionMatch=NotOlderThan', 10],
  ['limit=10&continue=x&labelSelector=a', 100],
  ['fieldSelector=metadata.name=a', 1],
  ['watch=true', 10],
  ['watch=true&resourceVersion=7', 1],
  ['watch=true&resourceVersion=7&sendInitialEvents=true', 10],
])('a list of 10 kB objects with the query "%s" takes %i seats', (text, seats) => {
  const query = new URLSearchParams(text)
  expect(workOf(requestInfo('GET', '/api/v1/pods', query), query, stored, 1_000).seats).toBe(seats)
})
