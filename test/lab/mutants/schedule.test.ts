import { expect, test } from 'vitest'
import type { Mutation } from '../../../src/drills/random/mutation.js'
import { Schedule } from './schedule.js'

function pair(name: string) {
  const mutation: Mutation = { type: 'delete', kind: 'Secret', name, path: [], field: '' }
  return { install: { mutation, delivery: 'install' }, apply: { mutation, delivery: 'apply' } } as const
}

const [a, b, c] = [pair('a'), pair('b'), pair('c')]
const mutants = [a, b, c].flatMap(({ install, apply }) => [install, apply])

test('a slow mutant keeps its place in each delivery', () => {
  const schedule = new Schedule(mutants, 2)
  expect([schedule.take(), schedule.take(), schedule.take()]).toEqual([a.install, b.install, 'wait'])
  schedule.settle(b.install, 'kept')
  expect([schedule.take(), schedule.take()]).toEqual([b.apply, 'wait'])
})

test('a mutation that is harmless at installation gets no other delivery', () => {
  const schedule = new Schedule(mutants, 1)
  schedule.settle(a.install, 'harmless')
  expect([schedule.take(), schedule.take()]).toEqual([b.install, 'wait'])
})

test('each delivery continues until it has its own count', () => {
  const schedule = new Schedule(mutants, 1)
  schedule.settle(a.install, 'kept')
  schedule.settle(a.apply, 'rejected')
  expect(schedule.take()).toBe(b.apply)
  schedule.settle(b.apply, 'kept')
  expect(schedule.take()).toBe('done')
})
