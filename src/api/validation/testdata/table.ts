import { expect, it } from 'vitest'
import { judge } from './judge.js'

/** A test case, consisting of a title, an object and all expected errors. */
export type Row = readonly [what: string, object: object, ...faults: string[]]

export function judged(key: string, rows: readonly Row[], old?: object, subresource?: string): void {
  for (const [what, object, ...faults] of rows)
    it(`${key}: ${what}`, () => {
      const named = { metadata: { name: 'a' }, ...object }
      expect(judge(key, named, old && { metadata: { name: 'a' }, ...old }, subresource).sort()).toEqual(faults.sort())
    })
}
