import { expect, it } from 'vitest'
import { patternsOf, selectTests } from './selection.js'

const names = ['[sig-apps] Job runs', '[sig-apps] Job runs (twice)', '[sig-node] Pods run', '[sig-cli] Kubectl runs']

it('selects tests by SIG and by name', () => {
  expect(selectTests(names, {})).toEqual(names)
  expect(selectTests(names, { sigs: 'sig-apps, node', focus: 'runs?$' })).toEqual(['[sig-apps] Job runs', '[sig-node] Pods run'])
})

it('rejects a selection that is misspelled or empty', () => {
  expect(() => selectTests(names, { sigs: 'app' })).toThrow('unknown SIG "app". Choose from apps, node, cli.')
  expect(() => selectTests(names, { sigs: 'cli', focus: 'Job' })).toThrow('no test')
})

it('writes patterns that match exactly the given tests', () => {
  const all = Array.from({ length: 1000 }, (_, number) => `[sig-apps] a.b (c|d) ${number}`)
  const wanted = all.filter((_, number) => number % 2 === 1)
  const patterns = patternsOf(wanted).map((pattern) => new RegExp(pattern))
  expect(all.filter((name) => patterns.some((pattern) => pattern.test(`Kubernetes e2e suite ${name}`)))).toEqual(wanted)
})
