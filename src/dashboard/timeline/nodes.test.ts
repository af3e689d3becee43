import { expect, it } from 'vitest'
import type { Power } from '../model.js'
import { stackedPicture } from '../testdata/stacked-picture.js'
import { FailoverRecorder } from './recorder.js'

it.each<[Power[], string[]]>([
  [
    ['on', 'paused', 'off', 'off'],
    ['worker-1 is paused', 'worker-1 goes down'],
  ],
  [['paused', 'off'], ['worker-1 goes down']],
  [['on', 'off', 'off'], ['worker-1 goes down']],
])('records each failure of a node whose power is %j', (powers, titles) => {
  const recorder = new FailoverRecorder(undefined)
  for (const [at, power] of powers.entries()) recorder.observe(stackedPicture({ 'worker-1': power }, (at + 1) * 2_000))
  const failures = recorder.failovers().flatMap(({ steps }) => steps.filter(({ kind }) => kind === 'failure'))
  expect(failures.map(({ title }) => title)).toEqual(titles)
})
