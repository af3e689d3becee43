import { expect, test } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { withProgress } from './progress.js'

test.each([
  [9_000, []],
  [11_000, [' 10.0 s  Checking the cluster: 3 of 8 requests finished\n']],
])('a run of %d ms logs %j, and nothing after its end', async (ms, expected) => {
  const clock = new VirtualClock()
  const lines: string[] = []
  const out = { write: (line: string) => lines.push(line) } as unknown as NodeJS.WriteStream
  await withProgress(clock, out, async (onProgress) => {
    onProgress(3, 8)
    await clock.advance(ms)
  })
  await clock.advance(60_000)
  expect(lines).toEqual(expected)
})
