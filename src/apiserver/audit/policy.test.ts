import { describe, expect, it } from 'vitest'
import type { UserInfo } from '../authn/authenticator.js'
import type { Attributes } from '../authz/authorizer.js'
import { readAuditPolicy } from './policy.js'

const policyOf = (rules: string) => readAuditPolicy(`apiVersion: audit.k8s.io/v1\nkind: Policy\n${rules}`, 'policy.yaml')
const jane: UserInfo = { name: 'jane', groups: ['dev'] }
const of = (verb: string, resource: string, more: Partial<NonNullable<Attributes['resource']>> = {}): Attributes => ({
  user: jane,
  verb,
  resource: { group: '', version: 'v1', resource, subresource: '', namespace: 'ns', name: 'x', ...more },
})

describe('an audit policy', () => {
  it('uses the first matching rule, and the level None if no rule matches', () => {
    const policy = policyOf(`
rules:
- level: None
  users: [system:kube-proxy]
- level: Metadata
  resources: [{group: "", resources: [secrets, "pods/*", "*/scale"]}]
- level: Request
  resources: [{group: apps}]
  verbs: [create]
- level: RequestResponse
  resources: [{group: "", resources: [configmaps], resourceNames: [one]}]
  userGroups: [dev]
- level: Metadata
  nonResourceURLs: ["/healthz*"]`)
    const level = (asked: Parameters<typeof policy>[0]) => policy(asked).level
    expect(level({ ...of('get', 'secrets'), user: { name: 'system:kube-proxy', groups: [] } })).toBe('None')
    expect(level(of('get', 'secrets'))).toBe('Metadata')
    expect(level(of('create', 'pods', { subresource: 'exec' }))).toBe('Metadata')
    expect(level(of('create', 'nodes'))).toBe('None')
    expect(level(of('update', 'things', { subresource: 'scale' }))).toBe('Metadata')
    expect(level(of('create', 'deployments', { group: 'apps' }))).toBe('Request')
    expect(level(of('get', 'deployments', { group: 'apps' }))).toBe('None')
    expect(level(of('get', 'configmaps', { name: 'one' }))).toBe('RequestResponse')
    expect(level(of('get', 'configmaps', { name: 'two' }))).toBe('None')
    expect(level({ user: jane, verb: 'get', path: '/healthz/etcd' })).toBe('Metadata')
    expect(level({ verb: 'get', path: '/version' })).toBe('None')
  })

  it('combines omitStages, and lets a rule override omitManagedFields', () => {
    const policy = policyOf(`
omitStages: [RequestReceived]
omitManagedFields: true
rules:
- {level: Metadata, verbs: [get], omitStages: [ResponseStarted]}
- {level: Metadata, omitManagedFields: false}`)
    expect(policy(of('get', 'pods'))).toEqual({
      level: 'Metadata',
      omitStages: new Set(['RequestReceived', 'ResponseStarted']),
      omitManagedFields: true,
    })
    expect(policy(of('list', 'pods')).omitManagedFields).toBe(false)
  })

  it.each([
    ['rules: [{level: Everything}]', /policy\.yaml: rules\[0\]\.level: Unsupported value: "Everything": supported values: "None"/],
    ['rules: [{level: None}, {verbs: [get]}]', /rules\[1\]\.level: Required value/],
    ['rules: [{level: None, user: [x]}]', /rules\[0\]\.user: .*unknown field/],
    ['rules: [{level: None, users: x}]', /rules\[0\]\.users: .*must be a list/],
    ['rules: [{level: None, nonResourceURLs: [metrics]}]', /rules\[0\]\.nonResourceURLs\[0\]/],
    ['rules: [{level: None, nonResourceURLs: [/a], namespaces: [b]}]', /cannot apply to both/],
    ['rules: [{level: None, omitStages: [Never]}]', /rules\[0\]\.omitStages\[0\]: Unsupported value: "Never"/],
    ['rules: [{level: None, resources: [{group: apps/v1}]}]', /rules\[0\]\.resources\[0\]\.group/],
    ['rules: []', /rules: Required value/],
    ['rules: [', /policy\.yaml: /],
  ])('is rejected with the path of the invalid field (%s)', (rules, message) => {
    expect(() => policyOf(rules)).toThrow(message)
  })

  it('is rejected if it has the wrong kind', () => {
    expect(() => readAuditPolicy('apiVersion: v1\nkind: Pod', 'f')).toThrow(/no kind "Pod" is registered for version "v1"/)
  })
})
