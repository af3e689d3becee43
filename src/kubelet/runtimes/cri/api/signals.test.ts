import { expect, it } from 'vitest'
import { criSignal, signalName } from './signals.js'

it.each([
  [undefined, 0],
  ['SIGABRT', 1],
  ['SIGTERM', 23],
  ['SIGXFSZ', 34],
  ['SIGRTMIN+15', 50],
  ['SIGRTMAX-14', 51],
  ['SIGRTMAX', 65],
] as const)('%s is %i in the CRI', (name, value) => {
  expect([criSignal(name), signalName(value)]).toEqual([value, name])
})
