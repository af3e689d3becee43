/** Tests external authentication over HTTPS: OIDC flags, AuthenticationConfiguration and token webhooks. */
import { exportJWK, generateKeyPair, type JWK, SignJWT } from 'jose'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { ApiserverHost, type StartedApiserver } from '../testdata/apiserver-host.js'
import { type HttpsServer, httpsServer } from '../testdata/https-server.js'

describe('external tokens', () => {
  const host = new ApiserverHost()
  let issuer: HttpsServer
  let privateKey: Awaited<ReturnType<typeof generateKeyPair>>['privateKey']
  const keys: JWK[] = []
  beforeAll(async () => {
    await host.start()
    const pair = await generateKeyPair('ES256')
    privateKey = pair.privateKey
    keys.push({ ...(await exportJWK(pair.publicKey)), kid: 'k', alg: 'ES256' })
    issuer = await httpsServer((path) =>
      path === '/.well-known/openid-configuration' ? { issuer: issuer.url, jwks_uri: `${issuer.url}/keys` } : { keys },
    )
  })
  afterAll(async () => {
    await issuer.close()
    await host.stop()
  })

  const tokenOf = (claims: object, audience = 'me') =>
    new SignJWT({ ...claims })
      .setProtectedHeader({ alg: 'ES256', kid: 'k' })
      .setIssuer(issuer.url)
      .setAudience(audience)
      .setExpirationTime('5m')
      .sign(privateKey)
  const whoIs = async (server: StartedApiserver, token: string) => {
    const body = { kind: 'SelfSubjectReview', apiVersion: 'authentication.k8s.io/v1' }
    const answer = await server.ask('/apis/authentication.k8s.io/v1/selfsubjectreviews', { method: 'POST', token, body })
    return answer.status === 201 ? answer.json<{ status: { userInfo: object } }>().status.userInfo : answer.status
  }
  const configure = (members: object) =>
    host.write('authn.yaml', JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthenticationConfiguration', ...members }))

  it('are mapped to users by the configuration file, which is reloaded when it changes', async () => {
    const jwt = (prefix: string) => [
      {
        issuer: { url: issuer.url, certificateAuthority: issuer.authority, audiences: ['me'] },
        claimMappings: { username: { claim: 'sub', prefix }, groups: { expression: 'claims.roles' } },
        userValidationRules: [{ expression: "!user.username.startsWith('system:')" }],
      },
    ]
    configure({ jwt: jwt('a:'), anonymous: { enabled: true, conditions: [{ path: '/livez' }] } })
    const server = await host.apiserver('--authentication-config=/authn.yaml')
    const token = await tokenOf({ sub: 'jane', roles: ['dev'] })
    expect(await whoIs(server, token)).toEqual({ username: 'a:jane', groups: ['dev', 'system:authenticated'] })
    expect(await whoIs(server, await tokenOf({ sub: 'jane' }, 'somebody else'))).toBe(401)
    expect(await whoIs(server, `${token.slice(0, -6)}AAAAAA`)).toBe(401)
    // Anonymous access is allowed only for /livez.
    expect([(await server.ask('/livez')).status, (await server.ask('/version')).status]).toEqual([200, 401])

    configure({ jwt: jwt('b:'), anonymous: { enabled: true, conditions: [{ path: '/livez' }] } })
    await vi.waitFor(async () => expect(await whoIs(server, token)).toMatchObject({ username: 'b:jane' }), {
      timeout: 10_000,
      interval: 100,
    })
    await server.stop()
  })

  it('are authenticated with the OIDC flags', async () => {
    host.write('issuer.crt', issuer.authority)
    const flags = [`--oidc-issuer-url=${issuer.url}`, '--oidc-client-id=me', '--oidc-ca-file=/issuer.crt', '--oidc-groups-claim=roles']
    const server = await host.apiserver(
      ...flags,
      '--oidc-groups-prefix=g:',
      '--oidc-signing-algs=ES256',
      '--oidc-required-claim=hd=example.com',
    )
    const claims = { sub: 'jane', roles: ['dev'], hd: 'example.com' }
    expect(await whoIs(server, await tokenOf(claims))).toEqual({
      username: `${issuer.url}#jane`,
      groups: ['g:dev', 'system:authenticated'],
    })
    expect(await whoIs(server, await tokenOf({ ...claims, hd: 'other' }))).toBe(401)
    await server.stop()
    await expect(host.apiserver(...flags, '--authentication-config=/authn.yaml')).rejects.toThrow('mutually exclusive')
  })

  it('are reviewed by a webhook, whose responses are cached', async () => {
    const reviews: object[] = []
    const webhook = await httpsServer((_, body) => {
      const review = JSON.parse(body) as { apiVersion: string; spec: { token: string } }
      reviews.push(review)
      const user = { username: 'jane', uid: '7', groups: ['dev'], extra: { 'example.org/team': ['x'] } }
      return { ...review, status: review.spec.token === 'good' ? { authenticated: true, user } : { authenticated: false } }
    })
    host.write('tokens.kubeconfig', webhook.kubeconfig('/authenticate'))
    const server = await host.apiserver(
      '--authentication-token-webhook-config-file=/tokens.kubeconfig',
      '--authentication-token-webhook-version=v1',
    )
    const jane = { username: 'jane', uid: '7', groups: ['dev', 'system:authenticated'], extra: { 'example.org/team': ['x'] } }
    expect(await whoIs(server, 'good')).toEqual(jane)
    expect(await whoIs(server, 'good')).toEqual(jane)
    expect(reviews).toEqual([expect.objectContaining({ kind: 'TokenReview', apiVersion: 'authentication.k8s.io/v1' })])
    expect(await whoIs(server, 'bad')).toBe(401)
    await webhook.close()
    expect([await whoIs(server, 'other'), await whoIs(server, 'good')]).toEqual([401, jane])
    await server.stop()
  })
})
