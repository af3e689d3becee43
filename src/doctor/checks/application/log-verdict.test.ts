import { expect, test } from 'vitest'
import { entriesOf } from '../../log-entries.js'
import { logVerdict } from './log-verdict.js'

const nowMs = 100_000_000
const logOf = (lines) =>
  entriesOf(Array.from({ length: 30 }, (_, at) => ({ ms: nowMs - (30 - at) * 1000, text: lines[at % lines.length] })))
const clean = logOf(['INFO sync completed'])
const noisy = logOf(['ERROR cannot convert the price', 'INFO sync completed'])

const verdictBeside = (replicas) =>
  logVerdict(noisy, {
    nowMs,
    replicas,
    startedMs: nowMs - 31_000,
    timed: async () => noisy,
    since: async () => noisy,
    settledMs: () => 0,
    changedMs: async () => 0,
    lostDependency: async () => undefined,
    harm: async () => undefined,
  })

test('an error that the previous revision lacks is a failure', async () => {
  expect(await verdictBeside([{ isOlderRevision: true, entries: clean }])).toMatchObject({
    isFailure: true,
    why: 'the previous revision works without this error',
  })
})

test('an error that the previous revision also has is an observation, even if one replica lacks it', async () => {
  const replicas = [
    { isOlderRevision: true, entries: noisy },
    { isOlderRevision: false, entries: clean },
  ]
  expect(await verdictBeside(replicas)).toMatchObject({ isFailure: false })
})
