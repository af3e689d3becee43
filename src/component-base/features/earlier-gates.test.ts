import { expect, it } from 'vitest'
import { changesResult } from '../ignored/ignored-settings.js'
import { isEarlierGate } from './earlier-gates.js'
import { featureGates, ignoredConfiguredGates } from './feature-gates.js'

it('knows removed gates, locked gates and former defaults', () => {
  expect([isEarlierGate('NodeSwap', true), isEarlierGate('WatchList', false), isEarlierGate('H2CContainerProbe', false)]).not.toContain(
    false,
  )
  expect([isEarlierGate('NodeSwap', false), isEarlierGate('NodeSwap', 'true'), isEarlierGate('Typo', true)]).not.toContain(true)
})

it('lists no setting that is still accepted', () => {
  const listed = [...featureGates.keys()].flatMap((name) =>
    [true, false].filter((value) => isEarlierGate(name, value)).map((value) => ({ [name]: value })),
  )
  expect(listed.filter((gates) => ignoredConfiguredGates(gates, { component: 'a' })[0]?.impact !== changesResult)).toEqual([])
})
