import { expect, it } from 'vitest'
import { resultsOf, summary } from './report.js'

const spec = (group: string, name: string, State: string, Message?: string) => ({
  ContainerHierarchyTexts: [`[${group}] Pods`],
  LeafNodeText: name,
  LeafNodeType: 'It',
  State,
  ...(Message === undefined ? {} : { Failure: { Message } }),
})

it('counts the tests by group, and lists each failure with its reason', () => {
  const results = resultsOf([
    { SpecReports: [spec('sig-node', 'start', 'passed'), spec('sig-node', 'of no interest', 'skipped')] },
    { SpecReports: [spec('sig-apps', 'roll', 'timedout', 'no pod came\n'), spec('sig-node', 'need a GPU', 'skipped', 'no GPU')] },
  ])
  expect(summary(results)).toBe(`FAILED [sig-apps] Pods roll
    no pod came
SKIPPED [sig-node] Pods need a GPU
    no GPU
sig-apps: 0 passed, 1 failed
sig-node: 1 passed, 1 failed
1 passed, 2 failed`)
})

it('counts suite setup only if it fails', () => {
  const before = { ContainerHierarchyTexts: null, LeafNodeText: '', LeafNodeType: 'SynchronizedBeforeSuite' }
  const failure = { State: 'failed', Failure: { Message: 'no node is ready' } }
  const results = resultsOf([
    {
      SpecReports: [
        { ...before, State: 'passed' },
        { ...before, ...failure },
      ],
    },
    { SpecReports: null },
  ])
  expect(results).toEqual([{ name: 'SynchronizedBeforeSuite', outcome: 'failed', message: 'no node is ready' }])
})
