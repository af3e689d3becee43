import { expect, it } from 'vitest'
import { step } from '../../base/steps.js'
import { Pacer } from './pacer.js'

/** Each step takes 30 ms. The log has the numbers of the steps, and a "|" for each pause. */
function pacedWork(bodyBytes) {
  let nowMs = 0
  const log = []
  const defer = (proceed) => {
    if (log.at(-1) !== '|') log.push('|')
    setImmediate(() => proceed())
  }
  const pacer = new Pacer({ clock: { monotonic: () => nowMs }, defer })
  pacer.measure(new Uint8Array(bodyBytes))
  const work = [1, 2, 3, 4, 5].map((number) => () => {
    nowMs += 30
    log.push(number)
  })
  return { pacer, work, log }
}

function run(bodyBytes) {
  const { pacer, work, log } = pacedWork(bodyBytes)
  function* steps() {
    for (const part of work) yield* step(part())
    return log.join('')
  }
  return pacer.run(steps())
}

it('runs the steps of a small write without a pause or a promise', () => {
  expect(run(1_000)).toBe('12345')
})

it('pauses a large write after each 50 ms of steps', async () => {
  expect(await run(2 ** 20)).toBe('12|34|5')
})

it.each([
  [1_000, '12345'],
  [2 ** 20, '12|34|5'],
])('runs a list of steps for a write of %i bytes as %s', async (bodyBytes, expected) => {
  const { pacer, work, log } = pacedWork(bodyBytes)
  await pacer.runInOrder(work, undefined)
  expect(log.join('')).toBe(expected)
})
