import { describe, expect, it } from 'vitest'
import { readAuthenticationConfiguration } from './configuration.js'
import { claimsToUser } from './mapping.js'

const read = (members: object) =>
  readAuthenticationConfiguration(
    JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthenticationConfiguration', ...members }),
    'file',
    ['https://own'],
  )
const issuer = { url: 'https://issuer.example.com', audiences: ['me'] }
const username = { claim: 'sub', prefix: '' }
const userOf = (claims: object, more: object) => {
  const { jwt } = read({ jwt: [{ issuer, ...more }] })
  return claimsToUser(jwt[0] as never)(claims as never)
}

describe('claims become a user', () => {
  it('by their names, with prefixes', () => {
    const claimMappings = { username: { claim: 'sub', prefix: 'oidc:' }, groups: { claim: 'roles', prefix: 'g:' }, uid: { claim: 'id' } }
    expect(userOf({ sub: 'jane', roles: ['a', 'b'], id: '7' }, { claimMappings })).toEqual({
      name: 'oidc:jane',
      uid: '7',
      groups: ['g:a', 'g:b'],
    })
    expect(userOf({ sub: 'jane', roles: 'a', id: '7' }, { claimMappings }).groups).toEqual(['g:a'])
    expect(() => userOf({ id: '7' }, { claimMappings })).toThrow('parse username claims "sub"')
  })

  it('by expressions', () => {
    const claimMappings = {
      username: { expression: "claims.first + '.' + claims.last" },
      groups: { expression: "claims.admin ? ['admins'] : []" },
      uid: { expression: "'u-' + string(claims.n)" },
      extra: [
        { key: 'example.org/team', valueExpression: 'claims.team' },
        { key: 'example.org/none', valueExpression: "''" },
      ],
    }
    expect(userOf({ first: 'jane', last: 'doe', admin: true, n: 3, team: ['x', ''] }, { claimMappings })).toEqual({
      name: 'jane.doe',
      uid: 'u-3',
      groups: ['admins'],
      extra: { 'example.org/team': ['x'] },
    })
  })

  it('only if the claim and user validation rules pass', () => {
    const more = {
      claimMappings: { username },
      claimValidationRules: [
        { claim: 'hd', requiredValue: 'example.com' },
        { expression: 'claims.exp - claims.nbf <= 86400', message: 'total token lifetime must not exceed 24 hours' },
      ],
      userValidationRules: [{ expression: "!user.username.startsWith('system:')", message: 'username cannot use reserved system: prefix' }],
    }
    const good = { sub: 'jane', hd: 'example.com', nbf: 0, exp: 60 }
    expect(userOf(good, more).name).toBe('jane')
    expect(() => userOf({ ...good, hd: 'other' }, more)).toThrow('required claim hd value does not match')
    expect(() => userOf({ ...good, exp: 90_000 }, more)).toThrow('total token lifetime must not exceed 24 hours')
    expect(() => userOf({ ...good, sub: 'system:admin' }, more)).toThrow('username cannot use reserved system: prefix')
  })

  it('unless the email address is unverified', () => {
    const claimMappings = { username: { claim: 'email', prefix: '' } }
    expect(userOf({ email: 'a@b', email_verified: true }, { claimMappings }).name).toBe('a@b')
    expect(userOf({ email: 'a@b' }, { claimMappings }).name).toBe('a@b')
    expect(() => userOf({ email: 'a@b', email_verified: false }, { claimMappings })).toThrow('email not verified')
  })
})

describe('an authentication configuration', () => {
  it.each([
    [{ issuer: { ...issuer, url: 'http://x' }, claimMappings: { username } }, /jwt\[0\]\.issuer\.url: .*URL scheme must be https/],
    [
      { issuer: { ...issuer, url: 'https://own' }, claimMappings: { username } },
      /jwt\[0\]\.issuer\.url: .*must not overlap with disallowed issuers/,
    ],
    [{ issuer: { url: issuer.url }, claimMappings: { username } }, /jwt\[0\]\.issuer\.audiences: Required value/],
    [{ issuer: { ...issuer, audiences: ['a', 'b'] }, claimMappings: { username } }, /audienceMatchPolicy must be MatchAny/],
    [{ issuer, claimMappings: { username: { claim: 'sub' } } }, /jwt\[0\]\.claimMappings\.username\.prefix: Required value/],
    [
      { issuer, claimMappings: { username: { expression: 'claims.' } } },
      /jwt\[0\]\.claimMappings\.username\.expression: .*compilation failed/,
    ],
    [{ issuer, claimMappings: { username: { expression: 'claims.email' } } }, /claims\.email_verified must be used/],
    [
      { issuer, claimMappings: { username }, claimValidationRules: [{ expression: "'a'" }] },
      /claimValidationRules\[0\]\.expression: .*must evaluate to bool/,
    ],
    [
      { issuer, claimMappings: { username, extra: [{ key: 'a.k8s.io/x', valueExpression: "'a'" }] } },
      /extra\[0\]\.key: .*reserved for Kubernetes/,
    ],
    [
      { issuer, claimMappings: { username }, userValidationRules: [{ expression: 'user.nam == 1' }] },
      /userValidationRules\[0\]\.expression/,
    ],
    [{ issuer, claimMapping: {} }, /jwt\[0\]\.claimMapping: .*unknown field/],
  ])('is rejected with the path of the invalid field (%#)', (jwt, message) => {
    expect(() => read({ jwt: [jwt] })).toThrow(message)
  })

  it('rejects duplicate issuers, and conditions on disabled anonymous access', () => {
    const one = { issuer, claimMappings: { username } }
    expect(() => read({ jwt: [one, one] })).toThrow(/jwt\[1\]\.issuer\.url: Duplicate value/)
    expect(() => read({ anonymous: { enabled: false, conditions: [{ path: '/livez' }] } })).toThrow(/anonymous\.conditions/)
  })
})
