import { expect, it, vi } from 'vitest'
import { nextTurn } from '../../base/next-turn.js'
import type { DrillOutcome, RunningDrill } from '../model.js'
import { Drills } from './drills.js'

const solution = { fault: 'A typo.', diagnosis: [], fix: [] }
const run = (id: string, startedAtMs = 1) => ({ id, startedAtMs }) as RunningDrill

/** `record` stands for the cluster's directory, which a terminal changes too. */
function drillsWith(running: RunningDrill | undefined) {
  const record = { running }
  let settle: (outcome: DrillOutcome | Promise<DrillOutcome>) => void
  const act = vi.fn(() => new Promise<DrillOutcome>((resolve) => (settle = resolve)))
  const finish = async (outcome: DrillOutcome | Promise<DrillOutcome>) => {
    settle(outcome)
    await nextTurn()
  }
  return { drills: new Drills({ state: () => ({ ...record }), act }), record, act, finish }
}

it('shows no task and accepts no check until the setup has finished', async () => {
  const { drills, record, act, finish } = drillsWith(undefined)
  drills.start('start', 'stocktake')
  record.running = run('stocktake')
  expect(drills.observe()).toEqual({ pending: 'start' })
  expect(() => drills.start('check', undefined)).toThrow('`quorate drill start` is still running')
  await finish({})
  expect(drills.observe()).toMatchObject({ running: { id: 'stocktake' }, pending: undefined })
  drills.start('check', undefined)
  expect(act).toHaveBeenCalledTimes(2)
})

it.each([undefined, run('payments'), run('helpdesk', 2)])(
  'drops the problems of a check when the running drill becomes %j',
  async (next) => {
    const { drills, record, finish } = drillsWith(run('helpdesk'))
    drills.start('check', undefined)
    await finish({ problems: ['no endpoints'] })
    expect(drills.observe().outcome).toEqual({ problems: ['no endpoints'] })
    record.running = next
    expect(drills.observe().outcome).toBeUndefined()
  },
)

it('does not attach a check to a drill that started while it ran', async () => {
  const { drills, record, finish } = drillsWith(run('helpdesk'))
  drills.start('check', undefined)
  record.running = run('payments')
  await finish({ problems: ['no endpoints'] })
  expect(drills.observe().outcome).toBeUndefined()
})

it('keeps a solution until another drill starts, and does not show it when that one ends', async () => {
  const { drills, record, finish } = drillsWith(run('helpdesk'))
  drills.start('end', undefined)
  record.running = undefined
  await finish({ solution })
  const outcomes = [undefined, run('payments'), undefined].map((running) => {
    record.running = running
    return drills.observe().outcome
  })
  expect(outcomes).toEqual([{ solution }, undefined, undefined])
})

it('shows the error of a failed setup', async () => {
  const { drills, finish } = drillsWith(undefined)
  drills.start('start', 'stocktake')
  await finish(Promise.reject(new Error('it needs stacked etcd')))
  expect(drills.observe()).toEqual({ error: 'it needs stacked etcd.' })
})
