import { expect, it } from 'vitest'
import { step } from '../../base/steps.js'
import { Pacer } from './pacer.js'

/** Each step takes 30 ms. The log has the numbers of the steps, and a "|" for each pause. */
function run(bodyBytes) {
  let nowMs = 0
  const log = []
  const defer = (proceed) => {
    if (log.at(-1) !== '|') log.push('|')
    setImmediate(() => proceed())
  }
  const pacer = new Pacer({ clock: { monotonic: () => nowMs }, defer })
  pacer.measure(new Uint8Array(bodyBytes))
  function* steps() {
    for (let i = 1; i <= 5; i++) {
      nowMs += 30
      yield* step(log.push(i))
    }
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
