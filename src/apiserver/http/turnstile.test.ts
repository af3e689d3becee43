import { expect, it } from 'vitest'
import { Turnstile } from './turnstile.js'

const turn = () => new Promise((resolve) => setImmediate(resolve))

it('admits a few requests per turn in order, and a single one immediately', async () => {
  const turnstile = new Turnstile(() => 0)
  const passed: number[] = []
  for (let i = 0; i < 20; i++) turnstile.pass(() => passed.push(i))
  expect(passed).toEqual([0, 1, 2, 3, 4, 5, 6, 7])
  await turn()
  expect(passed).toHaveLength(16)
  // A later request queues behind the waiting ones.
  turnstile.pass(() => passed.push(20))
  await turn()
  expect(passed).toEqual(Array.from({ length: 21 }, (_, i) => i))
  await turn()
  turnstile.pass(() => passed.push(21))
  expect(passed).toHaveLength(22)
})

it('lets every overdue request through after a long turn', async () => {
  let nowMs = 0
  const turnstile = new Turnstile(() => nowMs)
  let passed = 0
  for (let i = 0; i < 100; i++) turnstile.pass(() => passed++)
  nowMs = 300
  for (let i = 0; i < 20; i++) turnstile.pass(() => passed++)
  await turn()
  expect(passed).toBe(100)
  await turn()
  expect(passed).toBe(108)
})
