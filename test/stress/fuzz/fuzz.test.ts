/** Runs every fuzz target as a seeded property test, and replays the inputs that once exposed a bug. */
import fc from 'fast-check'
import { describe, it } from 'vitest'
import { check, type Input, type Target, targetNames } from './target.js'

const seed = 1

/** Replaces `removed` bytes at a position with other bytes. */
const edit = fc.record({ position: fc.noBias(fc.nat()), removed: fc.nat(2), inserted: fc.uint8Array({ maxLength: 2 }) })

function mutate(input: Input, edits: readonly { position: number; removed: number; inserted: Uint8Array }[]): Buffer {
  let bytes = Buffer.from(input)
  for (const { position, removed, inserted } of edits) {
    const at = position % (bytes.length + 1)
    bytes = Buffer.concat([bytes.subarray(0, at), inserted, bytes.subarray(at + removed)])
  }
  return bytes
}

for (const name of targetNames()) {
  const { target } = (await import(`./targets/${name}.ts`)) as { target: Target }
  describe(name, () => {
    it('handles generated inputs', async () => {
      await fc.assert(
        fc.asyncProperty(target.valid, (input) => check(target, input)),
        { seed, numRuns: 200 },
      )
    })

    it('handles mutated inputs', async () => {
      const mutated = fc.tuple(target.valid, fc.array(edit, { minLength: 1, maxLength: 3 })).map(([input, edits]) => mutate(input, edits))
      await fc.assert(
        fc.asyncProperty(mutated, (input) => check(target, input)),
        { seed, numRuns: 400 },
      )
    })

    for (const [description, input] of Object.entries(target.findings ?? {})) it(`handles ${description}`, () => check(target, input))
  })
}
