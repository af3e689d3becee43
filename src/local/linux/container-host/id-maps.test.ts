import { describe, expect, it } from 'vitest'
import { subordinateRange } from './id-maps.js'

describe('subordinate ids (subuid(5))', () => {
  const me = { name: 'me', id: 1000 }

  it("come from the line with the user's name or UID", () => {
    expect(subordinateRange('you:100000:65536\nme:165536:65536\n', me)).toEqual({ first: 165_536, count: 65_536 })
    expect(subordinateRange('1000:200000:131072\n', me)).toEqual({ first: 200_000, count: 65_536 })
  })

  it('are ignored if the range is too small for images', () => {
    expect(subordinateRange('me:100000:1000\n', me)).toBeUndefined()
    expect(subordinateRange('me:100000:1000\nme:300000:65536', me)?.first).toBe(300_000)
    expect(subordinateRange('', me)).toBeUndefined()
  })
})
