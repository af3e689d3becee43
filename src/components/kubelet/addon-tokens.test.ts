import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { UnsecuredJWT } from 'jose'
import { expect, it, onTestFinished, vi } from 'vitest'
import { legacyIssuer } from '../../apiserver/authn/service-account/claims.js'
import { silentLogger } from '../../base/logger.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Client } from '../../client/client.js'
import { renewAddonTokens } from './addon-tokens.js'

const sub = 'system:serviceaccount:kube-system:kube-proxy'
const path = 'var/lib/quorate/kube-proxy/token'
const minuteMs = 60_000
const startMs = new VirtualClock().now()

function boundToken(issuedAtMs: number, uid = 'u1'): string {
  const iat = Math.floor(issuedAtMs / 1000)
  const own = { namespace: 'kube-system', serviceaccount: { name: 'kube-proxy', uid: 'a' }, node: { name: 'n1', uid } }
  return new UnsecuredJWT({ sub, iat, exp: iat + 3_600, 'kubernetes.io': own }).encode()
}

const sharedToken = new UnsecuredJWT({
  iss: legacyIssuer,
  sub,
  'kubernetes.io/serviceaccount/namespace': 'kube-system',
  'kubernetes.io/serviceaccount/secret.name': 'kube-proxy-token',
  'kubernetes.io/serviceaccount/service-account.name': 'kube-proxy',
  'kubernetes.io/serviceaccount/service-account.uid': 'a',
}).encode()

function node(token: string, nodeUid: () => string | undefined = () => 'u1') {
  const root = scratchDirectory({ [path]: token })
  const clock = new VirtualClock()
  const createSubresource = vi.fn(async () => ({ status: { token: boundToken(clock.now()) } }))
  const client = { resource: () => ({ createSubresource }) } as unknown as Client
  const tokens = renewAddonTokens({ client, clock, logger: silentLogger, nodeName: 'n1', nodeUid, resolvePath: (file) => join(root, file) })
  onTestFinished(() => tokens.stop())
  return { root, clock, tokens, requests: createSubresource, stored: () => readFileSync(join(root, path), 'utf8') }
}

it.each([
  ['that expired while the node was stopped', boundToken(startMs - 5_000 * minuteMs)],
  ['from the future', boundToken(startMs + 10 * minuteMs)],
  ['of a Node that was deleted', boundToken(startMs, 'u0')],
  ['from a Secret', sharedToken],
  ['that a power failure has emptied', ''],
])('replaces a token %s when it starts', async (_, token) => {
  const { root, clock, stored, requests } = node(token)

  await clock.advance(1)

  expect(stored()).toBe(boundToken(startMs))
  const spec = { audiences: [], expirationSeconds: 3_600, boundObjectRef: { apiVersion: 'v1', kind: 'Node', name: 'n1' } }
  expect(requests.mock.calls).toEqual([['kube-system', 'kube-proxy', 'token', expect.objectContaining({ spec })]])
  expect(readdirSync(join(root, 'var/lib/quorate'))).toEqual(['kube-proxy'])
})

it.each(['u1', undefined])("renews a token after half of its lifetime, until it is stopped (the Node's UID is %s)", async (uid) => {
  const { clock, tokens, requests } = node(boundToken(startMs), () => uid)

  await clock.advance(29 * minuteMs)
  expect(requests).toHaveBeenCalledTimes(0)
  await clock.advance(2 * minuteMs)
  expect(requests).toHaveBeenCalledTimes(1)
  tokens.stop()
  await clock.advance(60 * minuteMs)
  expect(requests).toHaveBeenCalledTimes(1)
})

it.each([
  { name: 'soon for an expired token', token: boundToken(startMs - 61 * minuteMs), isRetriedSoon: true },
  { name: 'later for a token that still works', token: sharedToken, isRetriedSoon: false },
])('retries $name', async ({ token, isRetriedSoon }) => {
  const { clock, requests, stored } = node(token)
  requests.mockRejectedValueOnce(new Error('the API server is starting'))

  await clock.advance(2_000)
  expect(stored() !== token).toBe(isRetriedSoon)
  await clock.advance(10_000)
  expect(stored()).not.toBe(token)
})
