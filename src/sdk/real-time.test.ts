import { createPublicKey, X509Certificate } from 'node:crypto'
import { AuthenticationV1Api, CoreV1Api, KubeConfig, OpenidApi } from '@kubernetes/client-node'
import { jwtVerify } from 'jose'
import { expect, it, onTestFinished } from 'vitest'
import { VirtualClock } from '../base/virtual-clock.js'
import { startCluster } from './cluster.js'

const yearMs = 365 * 86_400_000

async function served(clock) {
  const cluster = await startCluster({ clock, serve: true, nodes: 0, controllers: [], scheduler: false })
  onTestFinished(() => cluster.stop())
  const config = new KubeConfig()
  config.loadFromString(cluster.served.kubeconfig)
  return config
}

it.each([-5, 0, 20])('serves real clients when the virtual clock is %i years away', async (years) => {
  const clock = new VirtualClock(Date.now() + years * yearMs)
  const config = await served(clock)
  const { status } = await config.makeApiClient(AuthenticationV1Api).createSelfSubjectReview({ body: {} })
  expect(status.userInfo.username).toBe('kubernetes-admin')
  for (const data of [config.getCurrentCluster().caData, config.getCurrentUser().certData]) {
    const { validFrom, validTo } = new X509Certificate(Buffer.from(data, 'base64'))
    expect(Date.parse(validFrom)).toBeLessThan(Math.min(clock.now(), Date.now()))
    expect(Date.parse(validTo)).toBeGreaterThan(Math.max(clock.now(), Date.now()) + 2 * yearMs)
  }
})

it('issues tokens that outside programs accept now and that expire by the virtual clock', async () => {
  const clock = new VirtualClock(Date.now() - 5 * yearMs)
  const config = await served(clock)
  const core = config.makeApiClient(CoreV1Api)
  await core.createNamespacedServiceAccount({ namespace: 'default', body: { metadata: { name: 'app' } } })
  const body = { spec: { audiences: [], expirationSeconds: 600 } }
  const { token } = (await core.createNamespacedServiceAccountToken({ namespace: 'default', name: 'app', body })).status

  const jwks = await config.makeApiClient(OpenidApi).getServiceAccountIssuerOpenIDKeyset()
  const [key] = (typeof jwks === 'string' ? JSON.parse(jwks) : jwks).keys
  const { payload } = await jwtVerify(token, createPublicKey({ key, format: 'jwk' }))
  expect(payload.sub).toBe('system:serviceaccount:default:app')

  const review = async () => (await config.makeApiClient(AuthenticationV1Api).createTokenReview({ body: { spec: { token } } })).status
  expect(await review()).toMatchObject({ authenticated: true })
  await clock.advance(700_000)
  expect((await review()).error).toContain('expired')
})
