import { expect, it } from 'vitest'
import { errorCodeOf, scratchDirectory } from '../base/testdata/scratch.js'
import { isAbandonedCopy, markCopyComplete, markCopyIncomplete, rejectIncompleteCopy } from './incomplete-copy.js'

/** Returns the context of a later command, for which the marking process has this start time. */
function afterMarking(startOf) {
  const home = scratchDirectory({ 'clusters/dev/cluster.json': '{}' })
  markCopyIncomplete({ home, platform: { startOf: () => 'then' } }, 'dev')
  return { home, platform: { startOf } }
}

it.each([
  ['has exited', undefined, 'CopyIncomplete'],
  ['has left its PID to another', 'later', 'CopyIncomplete'],
  ['is still running', 'then', 'ClusterBusy'],
])('a copy whose process %s is rejected', (_, start, code) => {
  const context = afterMarking(() => start)
  expect(errorCodeOf(() => rejectIncompleteCopy(context, 'dev'))).toBe(code)
  expect(errorCodeOf(() => rejectIncompleteCopy(context, 'other'))).toBeUndefined()
})

it('a finished copy is not abandoned', () => {
  const context = afterMarking(() => undefined)
  expect(isAbandonedCopy(context, 'dev')).toBe(true)
  markCopyComplete(context, 'dev')
  expect(isAbandonedCopy(context, 'dev')).toBe(false)
})

it('a copy that finishes during the check is not abandoned', () => {
  const context = afterMarking(() => markCopyComplete(context, 'dev'))
  expect(isAbandonedCopy(context, 'dev')).toBe(false)
})
