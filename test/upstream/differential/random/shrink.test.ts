import { expect, it } from 'vitest'
import type { JsonValue } from '../../../../src/api/object.js'
import { shrink } from './shrink.js'
import { describeStep, type Step } from './step.js'

const step = (path: string, body: JsonValue, query = {}): Step => ({
  resource: 'v1/pods',
  verb: 'update',
  method: 'PUT',
  path,
  body,
  query,
})

const sequence = [
  step('/a', { unused: 1 }),
  step('/b', { spec: { items: ['x', 'needed', 'y'], other: true }, status: {} }),
  step('/c', { unused: 2 }),
  step('/d', { noise: [1, 2], trigger: 1 }, { force: 'true', dryRun: 'All' }),
]

function differs(steps: readonly Step[]): Promise<boolean> {
  const text = steps.map(describeStep).join('\n')
  return Promise.resolve(['needed', 'trigger', 'force'].every((word) => text.includes(word)))
}

it('keeps only the steps, options, fields and items that the difference needs', async () => {
  const expected = [step('/b', { spec: { items: ['needed'] } }), step('/d', { trigger: 1 }, { force: 'true' })]
  expect(await shrink(sequence, differs, 1000)).toEqual(expected)
})

it('removes a step that only a removed field needed', async () => {
  const steps = [step('/a', { owner: 1 }), step('/b', { reference: 1, trigger: 1 })]
  const needsOwner = (candidate: readonly Step[]): Promise<boolean> => {
    const text = candidate.map(describeStep).join('\n')
    return Promise.resolve(text.includes('trigger') && (!text.includes('reference') || text.includes('owner')))
  }
  expect(await shrink(steps, needsOwner, 1000)).toEqual([step('/b', { trigger: 1 })])
})

it('stops at the limit of attempts with a sequence that still differs', async () => {
  let attempts = 0
  const counted = (steps: readonly Step[]): Promise<boolean> => {
    attempts++
    return differs(steps)
  }
  expect(await differs(await shrink(sequence, counted, 5))).toBe(true)
  expect(attempts).toBe(5)
})
