import { describe, expect, it } from 'vitest'
import type { JsonValue } from '../../../../src/api/object.js'
import { compare, type Difference, type Outcome } from './compare.js'
import { knownDifferences } from './known-differences.js'
import { entryFor, groupOf, type KnownDifference } from './ledger.js'
import type { Step } from './step.js'

const step: Step = { resource: 'v1/pods', verb: 'create', method: 'POST', path: '/pods', body: { claims: [] } }
const difference: Difference = { summary: 'cause missing FieldValueForbidden spec.claims', detail: 'may not be set', diverges: false }

describe('the ledger', () => {
  const entry: KnownDifference = {
    resource: /^v1\/pods$/,
    summary: /spec\.claims$/,
    detail: /may not/,
    request: /"claims":\[\]/,
    reason: 'a',
  }

  it('lists a difference only if every pattern of an entry matches', () => {
    expect(entryFor([entry], [step], difference)).toBe(entry)
    expect(entryFor([entry], [{ ...step, resource: 'v1/pods/status' }], difference)).toBeUndefined()
    expect(entryFor([entry], [{ ...step, body: { claims: ['a'] } }], difference)).toBeUndefined()
    expect(entryFor([entry], [step], { ...difference, summary: 'cause missing FieldValueForbidden spec' })).toBeUndefined()
    expect(entryFor([entry], [step], { ...difference, detail: 'is immutable' })).toBeUndefined()
  })

  it('matches the operations of a JSON patch as fields', () => {
    const adding = (path: string, value: JsonValue): Step => ({ ...step, body: [{ op: 'add', path, value }] })
    expect(entryFor([entry], [adding('/spec/claims', [])], difference)).toBe(entry)
    expect(entryFor([{ ...entry, request: /spec.*"claims":\[\]/ }], [adding('/spec/claims', [])], difference)).toBeDefined()
    expect(entryFor([entry], [adding('/spec/claims/0', [])], difference)).toBeUndefined()
    expect(entryFor([{ ...entry, request: /"claims":\["a"/ }], [adding('/spec/claims/0', 'a')], difference)).toBeDefined()
  })

  it('matches history against the earlier requests too', () => {
    const stored = { ...entry, request: /./, history: /"claims":\[\]/ }
    const later = { ...step, body: {} }
    expect(entryFor([stored], [step, later], difference)).toBe(stored)
    expect(entryFor([stored], [later], difference)).toBeUndefined()
  })

  it('lists a forbidden field only if the request has that field empty', () => {
    expect(entryFor(knownDifferences, [step], difference)?.reason).toMatch(/empty list/)
    expect(entryFor(knownDifferences, [{ ...step, body: { claims: ['a'], ports: [] } }], difference)).toBeUndefined()
  })

  it('groups a difference in a pod template with the same difference in a pod, but not other kinds', () => {
    const inTemplate = { ...difference, summary: 'cause missing FieldValueForbidden spec.template.spec.claims' }
    expect(groupOf({ ...step, resource: 'apps/v1/deployments' }, inTemplate)).toBe(groupOf(step, difference))
    expect(groupOf({ ...step, resource: 'v1/nodes' }, difference)).not.toBe(groupOf(step, difference))
  })
})

describe('the comparison', () => {
  const ok = (body: JsonValue, warnings: string[] = []): Outcome => ({ code: 200, warnings, body })
  const invalid = (field: string, message: string): Outcome => {
    const details = { causes: [{ reason: 'FieldValueInvalid', field, message }] }
    return { code: 422, warnings: [], body: { kind: 'Status', status: 'Failure', code: 422, details } }
  }
  const summaries = (expected: Outcome, actual: Outcome): string[] => compare('v1/pods', expected, actual).map(({ summary }) => summary)

  it('ignores the values that a server chooses, but not those of the request', () => {
    const object = (resourceVersion: string, time: string): Outcome => ok({ resourceVersion, time })
    expect(summaries(object('1', '2030-01-01T00:00:00Z'), object('2', '2030-01-01T00:00:01Z'))).toEqual([])
    expect(summaries(object('1', '2020-01-01T00:00:00Z'), object('2', '2020-01-01T00:00:01Z'))).toEqual(['body differs .time'])
  })

  it('compares codes, causes and warnings, but not messages', () => {
    expect(summaries(invalid('a[0]', 'one'), invalid('a[0]', 'another'))).toEqual([])
    expect(summaries(invalid('a[0]', ''), invalid('a[1]', ''))).toEqual([
      'cause missing FieldValueInvalid a[]',
      'cause extra FieldValueInvalid a[]',
    ])
    expect(summaries(invalid('a', ''), ok({}))).toEqual(['code 422 is 200: FieldValueInvalid a'])
    expect(summaries(ok({}, ['299 - "old"']), ok({}))).toEqual(['warning missing old'])
  })
})
