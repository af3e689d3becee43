import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from 'jose'
import { expect, it } from 'vitest'
import { silentLogger } from '../../../base/logger.js'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { jwtTokens } from './authenticator.js'
import { type JwtConfiguration, readAuthenticationConfiguration } from './configuration.js'

const clock = new VirtualClock()
const pages = new Map<string, object>()

async function issuer(url: string) {
  const { publicKey, privateKey } = await generateKeyPair('ES256')
  pages.set(`${url}/.well-known/openid-configuration`, { issuer: url, jwks_uri: `${url}/keys` })
  pages.set(`${url}/keys`, { keys: [await exportJWK(publicKey)] })
  return (claims: JWTPayload) =>
    new SignJWT({ iss: url, aud: 'me', exp: clock.now() / 1000 + 60, ...claims }).setProtectedHeader({ alg: 'ES256' }).sign(privateKey)
}

const [login, directory] = await Promise.all([issuer('https://login.test'), issuer('https://directory.test')])
const endpoint = 'https://directory.test/groups'
const referring = { _claim_names: { groups: 'src' }, _claim_sources: { src: { endpoint, access_token: 'secret' } } }

/** `response` is the JWT at the endpoint, which requires the access token. */
async function groupsOf(claims: JWTPayload, response: string) {
  const claimMappings = { username: { claim: 'sub', prefix: '' }, groups: { claim: 'groups', prefix: 'oidc:' } }
  const jwt = [{ issuer: { url: 'https://login.test', audiences: ['me'] }, claimMappings }]
  const file = JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthenticationConfiguration', jwt })
  const fetch = async (url: string, accessToken?: string) => {
    if (url === endpoint && accessToken === 'secret') return response
    if (!pages.has(url)) throw new Error(`cannot fetch ${url}`)
    return JSON.stringify(pages.get(url))
  }
  const configuration = readAuthenticationConfiguration(file, 'file', []).jwt[0] as JwtConfiguration
  const tokens = jwtTokens(configuration, { clock, logger: silentLogger, audiences: [], fetchFrom: () => fetch })
  return (await tokens.authenticateToken(await login({ sub: 'jane', ...claims }), []))?.user.groups
}

it('fetches the groups that a token refers to, from any issuer', async () => {
  expect(await groupsOf(referring, await directory({ groups: ['a', 'b'] }))).toEqual(['oidc:a', 'oidc:b'])
  expect(await groupsOf(referring, await login({ groups: 'c' }))).toEqual(['oidc:c'])
})

it('prefers the groups in the token, and ignores other distributed claims', async () => {
  expect(await groupsOf({ ...referring, groups: ['own'] }, '')).toEqual(['oidc:own'])
  expect(await groupsOf({ ...referring, _claim_names: { address: 'src' } }, '')).toEqual([])
})

it.each<[string, JWTPayload, () => Promise<string>, string]>([
  ['has a wrong signature', {}, () => login({ iss: 'https://directory.test', groups: [] }), 'signature verification failed'],
  ['is for another audience', {}, () => directory({ aud: 'other', groups: [] }), '"aud"'],
  ['has expired', {}, () => directory({ exp: 1, groups: [] }), '"exp"'],
  ['lacks the groups', {}, () => directory({}), 'without that claim'],
  ['has no source', { _claim_sources: {} }, () => directory({ groups: [] }), 'missing in _claim_sources'],
  ['cannot be fetched', { _claim_sources: { src: { endpoint } } }, () => directory({ groups: [] }), 'cannot fetch'],
  ['is not protected by TLS', { _claim_sources: { src: { endpoint: 'http://directory.test' } } }, () => directory({}), 'https URL'],
])('rejects a token whose distributed claim %s', async (_, claims, response, message) => {
  await expect(groupsOf({ ...referring, ...claims }, await response())).rejects.toMatchObject({
    code: 401,
    why: expect.stringContaining(message),
  })
})
