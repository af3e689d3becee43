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

it('lets more requests through when they are overdue, but not a whole backlog', async () => {
  let nowMs = 0
  const turnstile = new Turnstile(() => nowMs)
  let passed = 0
  for (let i = 0; i < 60; i++) turnstile.pass(() => passed++)
  nowMs = 300
  for (let i = 0; i < 20; i++) turnstile.pass(() => passed++)
  const counts = []
  for (let i = 0; i < 3; i++) counts.push(await turn().then(() => passed))
  expect(counts).toEqual([40, 64, 72])
})

it("does not make a request wait for another sender's backlog", async () => {
  const turnstile = new Turnstile(() => 0)
  const passed: string[] = []
  for (let i = 0; i < 200; i++) turnstile.pass(() => passed.push('fleet'), 'fleet')
  turnstile.pass(() => passed.push('kubectl'), 'kubectl')
  await turn()
  expect(passed.indexOf('kubectl')).toBe(9)
})

it.each([0, 100])('stops admitting overdue requests once their work, %i promises later, has made the turn long', async (promises) => {
  let nowMs = 0
  const turnstile = new Turnstile(() => nowMs)
  let passed = 0
  const work = async () => {
    for (let i = 0; i < promises; i++) await Promise.resolve()
    nowMs += 2
    passed++
  }
  for (let i = 0; i < 60; i++) void new Promise((resolve) => turnstile.pass(resolve)).then(work)
  nowMs = 300
  await turn()
  expect(passed).toBe(8 + 16)
})
