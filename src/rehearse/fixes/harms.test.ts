import { describe, expect, test } from 'vitest'
import { scenario, stoppedUpgrade, workload } from '../testdata/results.js'
import { harmsOf, remainingFailure } from './harms.js'

const id = 'Deployment shop/web'
const web = (outcome, fields = {}) => [workload('other', 'unaffected'), workload('web', outcome, fields)]
const lose = (outcome, fields) => scenario('lose all', web(outcome, fields))
const drain = (outcome, fields) => scenario('drain all', web(outcome), fields)
const blockedBy = (name) => drain('unaffected', { blockers: [{ workload: name, reason: 'A budget.' }] })
const left = (remaining) => ({ replicas: { remaining } })

/** The pods of web are on these nodes. Only a pod on "a1" is drained, and only one with `hasBudget` has a budget. */
function harms(before, after, { isFixed = false, pods = [{ spec: { nodeName: 'a1' } }] } = {}) {
  const inventory = { workloads: new Map([[id, { pods }]]), budgetsOf: ({ hasBudget }) => (hasBudget ? [{}] : []) }
  return harmsOf({ before, after, inventory, fixed: new Set(isFixed ? [id] : []) }).map((harm) => [harm.workload, harm.text])
}
const only = (subject, effect) => (effect ? [[subject, expect.stringContaining(effect)]] : [])

describe('a fix', () => {
  test.each([
    ['unaffected', 'degraded', undefined],
    ['degraded', 'unknown', 'unknown outcome'],
    ['unknown', 'unknown', undefined],
    ['down', 'unknown', undefined],
    ['unknown', 'interrupted', 'is then interrupted'],
    ['interrupted', 'interrupted', undefined],
    ['interrupted', 'down', 'is then down'],
    ['down', 'interrupted', undefined],
    [undefined, 'interrupted', 'is then interrupted'],
    [undefined, 'unaffected', undefined],
  ])('that turns %s into %s has the harm: %s', (before, after, effect) => {
    expect(harms(before && lose(before), lose(after))).toEqual(only(id, effect))
  })

  test.each([
    [left(2), left(1), false, true],
    [left(2), left(2), false, false],
    [left(2), left(1), true, false],
    [left(2), {}, false, false],
    [{}, { ...left(1), timeline: [{ ready: 2 }] }, false, true],
    [{}, { ...left(2), timeline: [{ ready: 2 }] }, false, false],
    [{}, { ...left(1), timeline: [] }, false, false],
    [undefined, left(1), false, false],
  ])('that turns %j into %j (its own workload: %s) loses replicas: %s', (before, after, isFixed, isHarm) => {
    expect(harms(before && lose('degraded', before), lose('degraded', after), { isFixed })).toEqual(only(id, isHarm && 'fewer replicas'))
  })

  test.each([
    [drain('unaffected'), true],
    [blockedBy('Deployment shop/other'), true],
    [undefined, true],
    [blockedBy(id), false],
  ])('is harmful if it newly blocks the drain (%#)', (before, isHarm) => {
    expect(harms(before, blockedBy(id))).toEqual(only(id, isHarm && 'blocks the drain'))
  })

  const finished = { ...stoppedUpgrade, stoppedAt: undefined }
  const forcing = (...forcedPods) => ({ ...finished, forcedPods })

  test.each([
    [finished, stoppedUpgrade, 'stops'],
    [undefined, stoppedUpgrade, 'stops'],
    [stoppedUpgrade, stoppedUpgrade, undefined],
    [stoppedUpgrade, finished, undefined],
    [forcing('a'), forcing('a', 'b'), 'by force'],
    [undefined, forcing('a'), 'by force'],
    [forcing('a'), forcing('b'), undefined],
    [forcing('a'), forcing(), undefined],
  ])('is harmful if the upgrade gets worse (%#)', (before, after, effect) => {
    expect(harms(before && drain('unaffected', { upgrade: before }), drain('unaffected', { upgrade: after }))).toEqual(
      only(undefined, effect),
    )
  })

  const drained = { spec: { nodeName: 'a1' } }

  test.each([
    ['after few runs of a drain', drain('degraded', { runs: 7 }), 'interrupted', {}, false],
    ['after many runs', drain('degraded', { runs: 8 }), 'interrupted', {}, true],
    ['in a loss', lose('degraded'), 'interrupted', {}, true],
    ['that lasts', drain('degraded'), 'down', {}, true],
    ['of its own workload', drain('degraded'), 'interrupted', { isFixed: true }, true],
    ['despite a budget', drain('degraded'), 'interrupted', { pods: [drained, { ...drained, hasBudget: true }] }, true],
    ['despite a pod elsewhere', drain('degraded'), 'interrupted', { pods: [drained, { spec: { nodeName: 'b1' } }] }, true],
  ])('is blamed for a new outage %s, unless chance explains it', (_, before, outcome, options, isHarm) => {
    expect(harms(before, drain(outcome), options)).toEqual(only(id, isHarm && `is then ${outcome}`))
  })
})

test.each([
  [drain('unaffected'), true, undefined],
  [drain('degraded'), true, undefined],
  [drain('interrupted'), true, 'is still interrupted'],
  [drain('down'), false, 'is still down'],
  [drain('unknown'), true, 'unknown outcome'],
  [drain('unknown'), false, undefined],
  [scenario('drain all', []), true, 'unknown outcome'],
  [blockedBy(id), true, 'still blocks the drain'],
  [blockedBy('Deployment shop/other'), true, undefined],
])('a workload counts as fixed only if it neither fails nor blocks (%#)', (result, wasReady, failure) => {
  expect(remainingFailure(result, id, wasReady)).toEqual(failure && expect.stringContaining(failure))
})
