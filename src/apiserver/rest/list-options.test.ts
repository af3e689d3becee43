import { expect, it } from 'vitest'
import { StatusError } from '../../api/status.js'
import { assertListOptions, assertWatchOptions } from './list-options.js'

function causes(query: string, check: (query: URLSearchParams) => void = assertListOptions): string[] {
  try {
    check(new URLSearchParams(query))
    return []
  } catch (error) {
    const found = error instanceof StatusError ? (error.status.details?.causes ?? []) : []
    return found.map(({ reason, field }) => `${reason?.replace('FieldValue', '')} ${field}`)
  }
}

it('allows resourceVersionMatch only with a resourceVersion and without continue', () => {
  expect(causes('resourceVersionMatch=Exact&resourceVersion=5')).toEqual([])
  expect(causes('resourceVersionMatch=Exact&resourceVersion=0')).toEqual(['Forbidden resourceVersionMatch'])
  expect(causes('resourceVersionMatch=Some')).toEqual(['Forbidden resourceVersionMatch', 'NotSupported resourceVersionMatch'])
  expect(causes('resourceVersionMatch=Exact&resourceVersion=5&continue=x')).toEqual(['Forbidden resourceVersionMatch'])
})

it('allows sendInitialEvents only for a watch with NotOlderThan (KEP-3157)', () => {
  expect(causes('sendInitialEvents=true')).toEqual(['Forbidden sendInitialEvents'])
  expect(causes('sendInitialEvents=true&resourceVersionMatch=NotOlderThan', assertWatchOptions)).toEqual([])
  expect(causes('sendInitialEvents=false', assertWatchOptions)).toEqual(['Forbidden resourceVersionMatch'])
  expect(causes('resourceVersionMatch=Exact', assertWatchOptions)).toEqual([
    'Forbidden resourceVersionMatch',
    'NotSupported resourceVersionMatch',
  ])
})
