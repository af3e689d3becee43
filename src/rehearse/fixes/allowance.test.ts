import { expect, it } from 'vitest'
import { Allowance } from './allowance.js'

const sized = (size) => new Map(Array.from({ length: size }, (_, at) => [at, {}]))
const inventory = { pods: Array(10_000), nodes: sized(10), workloads: sized(100) }
/** A start costs 1,500, a run of the loss 1,200, and a run of the drain 2,200. */
const [loss, drain] = ['lose', 'drain'].map((type) => ({ type, nodes: ['a1'] }))
const result = (runs, simulatedWorkloads) => ({ ...loss, runs, simulatedWorkloads })

function affordableRuns(allowance, scenario) {
  let runs = 0
  while (runs < 100 && allowance.covers([scenario], runs + 1)) runs++
  return runs
}

it.each([
  ['the minimum after a forecast', [result(20, 0)], 2, 1],
  ['half of a simulation', [result(20, 100)], 9, 5],
  ['half of the simulated part', [result(20, 50)], 4, 2],
  ['half of all scenarios', [result(20, 100), result(20, 100)], 19, 10],
])('allows %s', (_, results, losses, drains) => {
  const allowance = new Allowance(inventory, results, false)
  expect([affordableRuns(allowance, loss), affordableRuns(allowance, drain)]).toEqual([losses, drains])
})

it('shrinks with each trial and rollout, unless it is unlimited', () => {
  const left = [false, true].map((isUnlimited) => {
    const allowance = new Allowance(inventory, [result(20, 100)], isUnlimited)
    allowance.spend([loss], 2)
    const afterTrial = affordableRuns(allowance, loss)
    allowance.spendOnRollouts()
    return [afterTrial, affordableRuns(allowance, loss)]
  })
  expect(left).toEqual([
    [6, 4],
    [100, 100],
  ])
})
