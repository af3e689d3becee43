import { expect, test } from 'vitest'
import { sortGaps } from '../sort-gaps.js'
import { completenessOf } from './completeness.js'

const objects = (kinds: string, metadata = {}) => kinds.split(' ').map((kind) => ({ kind, metadata }))
const exported = (kinds: string) => objects(kinds, { uid: '1', resourceVersion: '1' })
const complete = 'Pod Node Namespace Service EndpointSlice ServiceAccount PriorityClass'
const surroundings = 'Namespace Service LimitRange MutatingWebhookConfiguration ValidatingAdmissionPolicy'

function omitted(use, stored, manifests = [], listed = []): string {
  const { gaps } = completenessOf(stored, manifests, new Set(listed))
  return sortGaps(gaps, [use])
    .omissions.map(({ subject }) => subject.replace(' objects', ''))
    .join(' ')
}

test('a complete export without budgets or webhooks has no omission', () => {
  expect(completenessOf(exported(complete), [], new Set())).toMatchObject({ gaps: [], assumptions: [expect.stringContaining('Budget')] })
})

test.each(complete.split(' '))('an export without any %s is not complete', (kind) => {
  const stored = exported(`${complete} Deployment`).filter((object) => object.kind !== kind)
  expect(omitted('drain', stored)).toContain('PodDisruptionBudget')
})

test('only a drain needs the budgets', () => {
  const stored = exported(`Pod Node ${surroundings}`)
  expect(['drain', 'loss', 'cluster'].map((use) => omitted(use, stored))).toEqual(['PodDisruptionBudget', '', ''])
})

test('an empty typed list shows that a kind has no objects, but the lists of a tool prove nothing about other kinds', () => {
  expect(omitted('drain', exported(`Pod Node ${surroundings}`), [], ['PodDisruptionBudget'])).toBe('')
  expect(omitted('drain', exported(complete), [], ['Pod'])).toContain('PodDisruptionBudget')
})

test('an export of selected kinds lacks the objects around its pods', () => {
  expect(omitted('loss', exported('Pod Node Service'))).toBe(
    'Namespace ResourceQuota ValidatingWebhookConfiguration ValidatingAdmissionPolicy',
  )
  expect(omitted('loss', exported('Deployment Node'))).toBe('Pod')
})

test("a manifest of a budget does not stand for a cluster's budgets", () => {
  const budgets = objects('PodDisruptionBudget')
  expect(omitted('drain', exported(`Pod Node ${surroundings}`), budgets)).toBe('PodDisruptionBudget')
  expect(omitted('drain', objects('Pod Node', { uid: '1' }), budgets)).toBe('')
})

test('manifests are complete, also on exported nodes', () => {
  expect(omitted('drain', [], objects('Deployment'))).toBe('')
  expect(omitted('drain', exported('Node'), objects('Deployment'))).toBe('')
})
