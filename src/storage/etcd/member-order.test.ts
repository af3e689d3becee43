import { expect, it } from 'vitest'
import { scaled } from '../../base/timeout-scale.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { MemberOrder } from './member-order.js'

// A step is a failure of the current member, the name of a faster member, or a number of milliseconds that pass.
it.each([
  ['takes the members in turn', 'abc', ['fail', 'fail', 'fail'], 'bca'],
  ['keeps the only member', 'a', ['fail'], 'a'],
  ['skips a slow member', 'abc', ['c', 'fail'], 'cb'],
  ['skips a slow member that failed earlier', 'abc', ['fail', 'fail', 'fail', 60_000, 'c', 'fail'], 'bcacb'],
  ['uses a slow member once the others have failed', 'abc', ['b', 'fail', 'fail'], 'bca'],
  ['takes all members in turn while all fail', 'abc', ['b', 'fail', 'fail', 'fail', 'fail', 'fail'], 'bcabca'],
  ['counts a recent failure', 'abc', [60_000, 'b', 'fail', 29_999, 'fail'], 'bca'],
  ['tries a member that failed long ago before a slow one', 'abc', ['b', 'fail', 30_000, 'fail'], 'bcb'],
  ['uses a slow member if it is the only other one', 'ab', ['b', 'fail'], 'ba'],
  ['forgets that a member was slow once it is the faster one', 'abcd', ['b', 'a', 'fail', 'fail', 30_000, 'fail'], 'bacda'],
  ['prefers a member that has recovered to a slow one', 'abc', ['c', 'a', 'fail', 30_000, 'fail'], 'caba'],
])('%s', async (_, members, steps, expected) => {
  const clock = new VirtualClock()
  const order = new MemberOrder(members.split(''), clock)
  let used = ''
  for (const step of steps) {
    if (typeof step === 'number') await clock.advance(scaled(step))
    else {
      if (step === 'fail') order.failOver()
      else order.leaveSlowFor(step)
      used += order.current
    }
  }
  expect(used).toBe(expected)
})
