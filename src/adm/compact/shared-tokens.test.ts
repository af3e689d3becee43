import { expect, it, onTestFinished, vi } from 'vitest'
import { resources } from '../../client/resources.js'
import { testApiServer } from '../../client/testdata/api-server.js'
import { replaceSharedTokens, sharedToken } from './shared-tokens.js'

const namespace = 'kube-system'

async function cluster(roleNames: readonly string[]) {
  const api = await testApiServer()
  onTestFinished(() => api.stop())
  const { client } = api
  await client
    .resource(resources.namespaces)
    .create({ metadata: { name: namespace } })
    .catch(() => undefined)
  const secret = { metadata: { name: 'kube-proxy-token', namespace }, data: { token: btoa('shared') } }
  await client.resource(resources.secrets).create(secret)
  for (const name of roleNames) await client.resource(resources.roles).create({ metadata: { name, namespace } })
  const roles = async () => (await client.resource(resources.roles).list({ namespace })).items.map(({ metadata }) => metadata.name)
  return { client, roles }
}

it.each([true, false])('revokes a shared token only if all nodes have their own: %s', async (haveOwn) => {
  const { client, roles } = await cluster(['quorate:compact-nodes:kube-proxy-token'])

  await replaceSharedTokens(client, async () => haveOwn)

  expect(await sharedToken(client, 'kube-proxy')).toBe(haveOwn ? undefined : 'shared')
  expect((await roles()).includes('quorate:compact-nodes:kube-proxy-token')).toBe(!haveOwn)
  expect(await roles()).toContain('quorate:compact-nodes:kube-proxy-bound-token')
  expect(await roles()).not.toContain('quorate:compact-nodes:quorate-network-bound-token')
})

it("keeps a user's Secret of the same name", async () => {
  const { client } = await cluster([])
  const renew = vi.fn(async () => true)

  await replaceSharedTokens(client, renew)

  expect(await sharedToken(client, 'kube-proxy')).toBe('shared')
  expect(renew).not.toHaveBeenCalled()
})
