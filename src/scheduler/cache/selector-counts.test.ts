import fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { labelSelectorOf, nothing, selectorOf, selectorOfLabels } from '../../api/selectors/label.js'
import { countersMax } from './counts.js'
import { PodInfo } from './pod-info.js'
import { SelectorCounts } from './selector-counts.js'

const slots = 3
const namespaces = ['a', 'b']
const selectors = [
  nothing,
  labelSelectorOf({}),
  selectorOfLabels({ app: 'x' }),
  selectorOfLabels({ app: 'x', tier: '' }),
  selectorOf([{ key: 'app', operator: 'in', values: ['x', 'y'] }]),
  selectorOf([{ key: 'tier', operator: 'notin', values: ['x'] }]),
]

const podOf = (namespace: string, labels: Record<string, string>, isTerminating = false) =>
  new PodInfo({ metadata: { namespace, labels, ...(isTerminating ? { deletionTimestamp: '2026-01-01T00:00:00Z' } : {}) } })

it('counts the same pods as a scan of all pods', () => {
  const namespace = fc.constantFrom(...namespaces)
  const labels = fc.dictionary(fc.constantFrom('app', 'tier'), fc.constantFrom('x', 'y', ''))
  const step = fc.oneof(
    fc.record({ add: fc.tuple(namespace, labels, fc.boolean()), slot: fc.nat(slots - 1) }),
    fc.record({ remove: fc.nat() }),
    fc.record({ namespace, selector: fc.constantFrom(...selectors) }),
  )
  fc.assert(
    fc.property(fc.array(step, { size: 'large' }), (steps) => {
      const index = new SelectorCounts()
      const held: { info: PodInfo; slot: number }[] = []
      for (const each of steps) {
        if ('add' in each) {
          const info = podOf(...each.add)
          held.push({ info, slot: each.slot })
          index.change(each.slot, info, 1)
        } else if ('remove' in each) {
          for (const { info, slot } of held.splice(each.remove % (held.length || 1), 1)) index.change(slot, info, -1)
        } else {
          const scanned = Array(slots).fill(0)
          for (const { info, slot } of held)
            if (info.namespace === each.namespace && !info.isTerminating && each.selector.matches(info.labels)) scanned[slot]++
          expect([...index.matching(each.namespace, each.selector, slots).counts]).toEqual(scanned)
        }
      }
    }),
  )
})

it("reads no other application's pods, and counts again after a counter was evicted", () => {
  const index = new SelectorCounts()
  const selector = selectorOfLabels({ app: 'x', tier: 'web' })
  const matches = vi.spyOn(selector, 'matches')
  const addOthers = () => {
    for (let i = 0; i < countersMax; i++) index.change(0, podOf('a', { app: `other-${i}`, tier: 'web' }), 1)
  }
  addOthers()
  index.matching('a', selector, slots)
  addOthers()
  expect(matches).not.toHaveBeenCalled()

  for (let i = 0; i < countersMax; i++) index.matching('a', selectorOfLabels({ app: `other-${i}` }), slots)
  index.change(1, podOf('a', { app: 'x', tier: 'web' }), 1)
  expect(matches).not.toHaveBeenCalled()
  expect([...index.matching('a', selector, slots).counts]).toEqual([0, 1, 0])
})
