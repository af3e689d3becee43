import { expect, it } from 'vitest'
import { nextTurn } from '../../base/next-turn.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { Controls } from './controls.js'

const node = (name: string) => ({ kind: 'Node', namespace: '', name })

it('runs one control of an object at a time, and keeps nothing of a success', async () => {
  const controls = new Controls({ control: async () => undefined }, new VirtualClock())
  controls.start('start', node('a'))
  controls.start('kill', node('b'))
  expect(() => controls.start('kill', node('a'))).toThrow('another control of a is still running')
  expect(controls.view()).toEqual([{ subject: node('a') }, { subject: node('b') }])
  await nextTurn()
  expect(controls.view()).toEqual([])
})

it('keeps an error or a warning with its time, until the next control of the object', async () => {
  const clock = new VirtualClock()
  const controls = new Controls(
    { control: (verb) => (verb === 'kill' ? Promise.reject(new Error('no such node')) : Promise.resolve('Skipped b.')) },
    clock,
  )
  for (const [verb, text] of [
    ['kill', 'no such node.'],
    ['stop', 'Skipped b.'],
  ] as const) {
    controls.start(verb, node('a'))
    await nextTurn()
    expect(controls.view()).toEqual([{ subject: node('a'), problem: { atMs: clock.now(), text } }])
  }
})
