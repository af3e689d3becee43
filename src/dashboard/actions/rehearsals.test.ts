import { expect, it } from 'vitest'
import type { Rehearsal } from '../../availability/rehearsal.js'
import { nextTurn } from '../../base/next-turn.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { Rehearsals } from './rehearsals.js'

const zone = (name: string) => ({ kind: 'Zone', namespace: '', name })
const result = { scenarios: [{ workloads: [] }], assumptions: [], gaps: [], omissions: [] } as unknown as Rehearsal

/** Only the rehearsal of zone "a" finishes. The others fail when they are canceled. */
function rehearsalsOf() {
  const canceled: string[] = []
  const rehearsals = new Rehearsals({
    clock: new VirtualClock(),
    rehearse: (_unit, name, signal) =>
      new Promise((resolve, reject) => {
        if (name === 'a') resolve(result)
        signal.addEventListener('abort', () => {
          canceled.push(name)
          reject(new Error('killed'))
        })
      }),
  })
  rehearsals.update('[]')
  return { rehearsals, canceled }
}

it('ends a rehearsal when another one starts, or when a page cancels it', async () => {
  const { rehearsals, canceled } = rehearsalsOf()
  rehearsals.start(zone('b'))
  rehearsals.start(zone('c'))
  await nextTurn()
  expect(rehearsals.view).toEqual({ subject: zone('c'), startedAtMs: expect.any(Number) })
  rehearsals.cancel()
  await nextTurn()
  expect({ view: rehearsals.view, canceled }).toEqual({ view: null, canceled: ['b', 'c'] })
})

it('keeps a result, and marks it as outdated once a node fails', async () => {
  const { rehearsals } = rehearsalsOf()
  rehearsals.start(zone('a'))
  await nextTurn()
  rehearsals.cancel()
  rehearsals.update('[]')
  expect(rehearsals.view).toMatchObject({ result: { affected: 0 } })
  expect(rehearsals.view?.isOutdated).toBeUndefined()
  rehearsals.update('["cp-3"]')
  expect(rehearsals.view?.isOutdated).toBe(true)
})

it('rejects the loss of a pod', () => {
  expect(() => rehearsalsOf().rehearsals.start({ ...zone('a'), kind: 'Pod' })).toThrow('only the loss of a node or a zone')
})
