import { describe, expect, it } from 'vitest'
import { StatusError } from '../../api/status.js'
import type { Attributes, Authorizer } from '../authz/authorizer.js'
import { alwaysAllow } from '../authz/union.js'
import type { UserInfo } from './authenticator.js'
import { asksToImpersonate, impersonate, type ImpersonationHeaders } from './impersonation.js'

const admin: UserInfo = { name: 'admin', groups: ['system:masters'] }

function headersOf(values: Record<string, string[]>): ImpersonationHeaders {
  return { values: (name) => values[name] ?? [], names: () => Object.keys(values) }
}
const pods = { group: '', version: 'v1', resource: 'pods', subresource: '', namespace: 'ns', name: '' }
const as = (values: Record<string, string[]>, authorizer: Authorizer = alwaysAllow, real = admin) =>
  impersonate(real, headersOf(values), { authorizer, request: { user: real, verb: 'list', resource: pods } })

/** Returns an authorizer that allows the listed "verb resource/subresource name" entries and records each check. */
function allowing(rights: readonly string[], asked: string[] = []): Authorizer {
  return {
    name: 'spy',
    authorize({ verb, resource }: Attributes) {
      const text = `${verb} ${resource?.resource}/${resource?.subresource} ${resource?.name}`
      asked.push(text)
      return { outcome: rights.includes(text) ? 'allow' : 'no opinion', reason: '' }
    },
  }
}

describe('impersonation', () => {
  it('makes the user that the headers describe', async () => {
    expect(await as({ 'impersonate-user': ['jane'] })).toEqual({ name: 'jane', groups: ['system:authenticated'] })
    expect(
      await as({
        'impersonate-user': ['jane'],
        'impersonate-uid': ['u-7'],
        'impersonate-group': ['devs', 'a,b'],
        'impersonate-extra-scopes': ['one', 'two'],
        'impersonate-extra-example.com%2fkey': ['v'],
      }),
    ).toEqual({
      name: 'jane',
      uid: 'u-7',
      groups: ['devs', 'a,b', 'system:authenticated'],
      extra: { scopes: ['one', 'two'], 'example.com/key': ['v'] },
    })
  })

  it('gives a service account its groups unless others are named', async () => {
    const robot = { 'impersonate-user': ['system:serviceaccount:ns:robot'] }
    expect((await as(robot)).groups).toEqual(['system:serviceaccounts', 'system:serviceaccounts:ns', 'system:authenticated'])
    expect((await as({ ...robot, 'impersonate-group': ['only'] })).groups).toEqual(['only', 'system:authenticated'])
    expect((await as({ 'impersonate-user': ['system:anonymous'] })).groups).toEqual(['system:unauthenticated'])
  })

  it('authorizes each attribute, in the legacy or a constrained mode', async () => {
    const jane = { 'impersonate-user': ['jane'], 'impersonate-extra-k': ['v'] }
    const old = ['impersonate users/ jane', 'impersonate userextras/k v']
    const asked: string[] = []
    expect(await as(jane, allowing(old, asked))).toMatchObject({ name: 'jane' })
    expect(asked).toEqual(old)
    const on = 'impersonate-on:user-info:list pods/ '
    await expect(as(jane, allowing(old.slice(1)))).rejects.toThrow(
      'pods is forbidden: User "admin" cannot impersonate-on:user-info:list resource "pods" in API group "" in the namespace "ns"',
    )
    const plain = { 'impersonate-user': ['jane'] }
    expect(await as(plain, allowing([on, 'impersonate:user-info users/ jane']))).toMatchObject({ name: 'jane' })
    await expect(
      as({ ...plain, 'impersonate-group': ['system:masters'] }, allowing([on, 'impersonate:user-info users/ jane'])),
    ).rejects.toThrow('impersonating the system:masters group is not allowed')
  })

  it('lets an agent impersonate only its own node', async () => {
    const real: UserInfo = {
      name: 'system:serviceaccount:ns:agent',
      groups: [],
      extra: { 'authentication.kubernetes.io/node-name': ['n1'] },
    }
    const rights = allowing(['impersonate-on:associated-node:list pods/ ', 'impersonate:associated-node nodes/ *'])
    expect((await as({ 'impersonate-user': ['system:node:n1'] }, rights, real)).groups).toEqual(['system:nodes', 'system:authenticated'])
    await expect(as({ 'impersonate-user': ['system:node:n2'] }, rights, real)).rejects.toThrow(/impersonate-on:arbitrary-node:list/)
  })

  it.each([
    { header: 'impersonate-group', requested: 'UID:"", Groups:[]string{"x"}, Extra:map[string][]string(nil)' },
    { header: 'impersonate-uid', requested: 'UID:"x", Groups:[]string(nil), Extra:map[string][]string(nil)' },
    { header: 'impersonate-extra-k', requested: 'UID:"", Groups:[]string(nil), Extra:map[string][]string{"k":[]string{"x"}}' },
  ])('rejects $header without a user as a bad request', async ({ header, requested }) => {
    const headers = { [header]: ['x'] }
    const message = `requested &user.DefaultInfo{Name:"", ${requested}} without impersonating a user name`

    expect(asksToImpersonate(headersOf(headers))).toBe(true)

    const attempt = as(headers)
    await expect(attempt).rejects.toThrow(StatusError)
    await expect(attempt).rejects.toMatchObject({ status: { code: 400, reason: 'BadRequest', message } })
  })

  it('is skipped without an Impersonate header', () => {
    expect(asksToImpersonate(headersOf({ accept: ['x'] }))).toBe(false)
    expect(asksToImpersonate(headersOf({ 'impersonate-user': ['x'] }))).toBe(true)
  })
})
