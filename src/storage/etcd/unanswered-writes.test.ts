import { describe, expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { UnansweredWrites } from './unanswered-writes.js'

describe('a write that is not answered', () => {
  /** Sends writes that expect revision 7 in term 3, and returns the keys of those that are abandoned within `seconds`. */
  const givenUp = async (leader: { term: number }, revisions: Readonly<Record<string, number>>, { seconds = 2, answered = '' } = {}) => {
    const clock = new VirtualClock()
    const lost: string[] = []
    const read = async (key: string) => ({ revision: revisions[key] ?? 0, term: leader.term })
    const writes = new UnansweredWrites({ clock, read })
    for (const key of Object.keys(revisions)) {
      const write = { key, revision: 7, term: 3, sentAtMs: clock.monotonic(), giveUp: () => lost.push(key) }
      writes.add(write)
      if (key === answered) writes.delete(write)
    }
    await clock.advance(seconds * 1000)
    return [...new Set(lost)]
  }

  it('is abandoned if the leader has changed and the key has not', async () => {
    expect(await givenUp({ term: 4 }, { a: 7, b: 8 })).toEqual(['a'])
  })

  it('is not abandoned if it is recent or the leader is only slow', async () => {
    expect(await givenUp({ term: 3 }, { a: 7 })).toEqual([])
    expect(await givenUp({ term: 4 }, { a: 7 }, { seconds: 0.5 })).toEqual([])
  })

  it('is forgotten once it is answered', async () => {
    expect(await givenUp({ term: 4 }, { a: 7, b: 7 }, { answered: 'a' })).toEqual(['b'])
  })
})
