import { expect, it } from 'vitest'
import { AliasBudget, MemoryBudget } from './input-budget.js'

const mebibyte = 2 ** 20

/** Returns a budget on a heap of 100 MiB. */
function budgetWith(liveMiB: number, garbageMiB: number): MemoryBudget {
  let usedMiB = liveMiB + garbageMiB
  const collectGarbage = (): void => {
    usedMiB = liveMiB
  }
  return new MemoryBudget('dump', { limitBytes: 100 * mebibyte, usedBytes: () => usedMiB * mebibyte, collectGarbage })
}

it('does not count garbage against an input', () => {
  expect(() => budgetWith(10, 85).reserve(70 * mebibyte)).not.toThrow()
})

it('rejects a reservation that does not fit next to the live data', () => {
  expect(() => budgetWith(50, 0).reserve(50 * mebibyte)).toThrow('not enough memory for dump: Node.js limits its heap to 100 MiB')
})

it('accepts a small input on a nearly full heap, but not many small parts', () => {
  const budget = budgetWith(85, 10)

  budget.reserve(mebibyte / 2)

  expect(() => budget.reserve(mebibyte / 2)).toThrow('not enough memory')
})

it('allows aliases in proportion to the input, and adds up the excess of all files', () => {
  const budget = new AliasBudget(100, 10)

  for (let file = 0; file < 50; file++) budget.spend('plain.yaml', 20, 200)
  budget.spend('first.yaml', 1, 70)

  expect(() => budget.spend('second.yaml', 1, 70)).toThrow('second.yaml: the documents read so far contain excessive aliasing')
})
