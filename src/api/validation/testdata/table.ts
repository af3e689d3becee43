import { expect, it } from 'vitest'
import { validationErrors } from './validate.js'

/** A test case, consisting of a title, an object and all expected errors. */
export type Row = readonly [what: string, object: object, ...errors: string[]]

export function testValidation(key: string, rows: readonly Row[], old?: object, subresource?: string): void {
  for (const [what, object, ...errors] of rows)
    it(`${key}: ${what}`, () => {
      const named = { metadata: { name: 'a' }, ...object }
      expect(validationErrors(key, named, old && { metadata: { name: 'a' }, ...old }, subresource).sort()).toEqual(errors.sort())
    })
}
