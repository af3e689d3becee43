import { describe, expect, it } from 'vitest'
import { allowedVerbs, allVerbs, attributes } from './testdata/attributes.js'
import { alwaysAllow, alwaysDeny, observed, privilegedGroup, unionAuthorizers } from './union.js'

const jane = { name: 'jane', groups: ['dev'] }
const request = attributes(jane, 'get', 'pods')
const allow = { outcome: 'allow', reason: 'yes' }
const deny = { outcome: 'deny', reason: 'no' }
const abstain = (reason = '', error = '') => ({ outcome: 'no opinion', reason, ...(error && { error }) })

describe.each([
  ['synchronous', (decision) => ({ authorize: () => decision })],
  ['asynchronous', (decision) => ({ authorize: async () => decision })],
])('with %s authorizers', (_, deciding) => {
  it.each([
    [[], abstain()],
    [[allow, deny], allow],
    [[deny, allow], deny],
    [[abstain('a', 'down'), allow], allow],
    [[abstain(), abstain(), deny, allow], deny],
    [[abstain('a'), abstain(), abstain('b')], abstain('a\nb')],
    [[abstain('', 'down'), abstain('a'), abstain('', 'slow')], abstain('a', 'down; slow')],
  ])('the union of %j is %j', async (decisions, decision) => {
    expect(await unionAuthorizers(decisions.map(deciding)).authorize(request)).toStrictEqual(decision)
  })

  it.each([
    [allow, [allow]],
    [deny, [deny]],
    [abstain('a'), []],
  ])('an observer of %j sees %j', async (decision, expected) => {
    const seen = []
    expect(await observed(deciding(decision), (each) => seen.push(each)).authorize(request)).toBe(decision)
    expect(seen).toEqual(expected)
  })
})

it.each([
  [alwaysAllow, jane, allVerbs],
  [alwaysDeny, jane, ''],
  [privilegedGroup, { name: 'root', groups: ['system:masters'] }, allVerbs],
  [privilegedGroup, { name: 'system:masters', groups: ['dev'] }, ''],
])('$name allows a user the expected verbs (%#)', (authorizer, user, verbs) => {
  expect(allowedVerbs(authorizer, user, 'secrets')).toBe(verbs)
})

const noRules = { resourceRules: [], nonResourceRules: [], incomplete: false }
const failing = (evaluationError) => ({ rulesFor: () => ({ ...noRules, incomplete: true, evaluationError }) })
const everything = {
  resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }],
  nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['*'] }],
}

it.each([
  [[privilegedGroup, alwaysDeny], noRules],
  [[alwaysDeny, alwaysAllow], { ...everything, incomplete: false }],
  [[alwaysAllow, failing('a')], { ...everything, incomplete: true, evaluationError: 'a' }],
  [[failing('a'), failing('b')], { ...noRules, incomplete: true, evaluationError: '[a, b]' }],
])('a union lists the rules and errors of all its authorizers (%#)', (authorizers, rules) => {
  expect(unionAuthorizers(authorizers).rulesFor(jane, 'ns')).toStrictEqual(rules)
})
