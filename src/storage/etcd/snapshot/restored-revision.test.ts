import { expect, it } from 'vitest'
import { restoredRevision } from './restored-revision.js'

const epochMs = Date.UTC(2025, 0, 1)

it.each([
  { lastKnown: 5, afterMs: 1_000.9, revision: 100_000 },
  { lastKnown: 99_999, afterMs: 1_000, revision: 100_000 },
  { lastKnown: 100_000, afterMs: 1_000, revision: 1_000_100_000 },
  { lastKnown: 5, afterMs: -1_000, revision: 1_000_000_005 },
])('continues after $lastKnown with $revision', ({ lastKnown, afterMs, revision }) => {
  expect(restoredRevision(lastKnown, epochMs + afterMs)).toBe(revision)
})
