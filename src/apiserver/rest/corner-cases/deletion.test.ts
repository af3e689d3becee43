/** Tests corner cases of the deletion of objects and Namespaces, as kube-apiserver handles them (`make suite NAME=differential`). */
import { expect, it } from 'vitest'
import type { UnknownObject } from '../../../api/object.js'
import { core, merge, spec, useApiServer } from './testdata/requests.js'

const send = useApiServer()

it('keeps the order of finalizers in a deletion, and the selfLink and resourceVersion in the update that completes it', async () => {
  const path = `${core}/configmaps/finalized`
  const finalizers = ['orphan', 'example.com/a']
  await send('POST', `${core}/configmaps`, { metadata: { name: 'finalized', finalizers } })
  const { metadata } = (await send('DELETE', path, { propagationPolicy: 'Orphan' })).body as UnknownObject
  expect(metadata.finalizers).toEqual(finalizers)
  const { body } = await send('PATCH', path, { metadata: { finalizers: null, selfLink: '/a' } }, merge)
  expect(body).toMatchObject({ metadata: { selfLink: '/a', resourceVersion: metadata.resourceVersion } })
})

it('ignores the propagation policy of a repeated deletion of a Namespace', async () => {
  await send('POST', '/api/v1/namespaces', { metadata: { name: 'a' } })
  await send('DELETE', '/api/v1/namespaces/a')
  const { code, body } = await send('DELETE', '/api/v1/namespaces/a', { propagationPolicy: 'Orphan' })
  expect(code).toBe(200)
  expect(body).not.toHaveProperty('metadata.finalizers')
})

it('removes a terminating Namespace without finalizers on any update', async () => {
  const path = '/api/v1/namespaces/idle'
  await send('POST', '/api/v1/namespaces', { metadata: { name: 'idle' } })
  expect((await send('PUT', `${path}/finalize`, { metadata: { name: 'idle', generateName: 'A' } })).code).toBe(200)
  await send('DELETE', path, {})
  await send('PATCH', path, {}, merge)
  expect((await send('GET', path)).code).toBe(404)
})

it('sets the grace period of a Namespace in its second deletion', async () => {
  const path = '/api/v1/namespaces/held'
  const metadata = { name: 'held', finalizers: ['example.com/a'] }
  await send('POST', '/api/v1/namespaces', { metadata })
  await send('PUT', `${path}/finalize`, { metadata })
  await send('DELETE', path, {})
  expect((await send('DELETE', path, {})).body).toMatchObject({ metadata: { deletionGracePeriodSeconds: 0 } })
})

it('returns the Namespace from the deletion that removes it', async () => {
  const path = '/api/v1/namespaces'
  await send('POST', path, { metadata: { name: 'bare' } })
  await send('PUT', `${path}/bare/finalize`, { metadata: { name: 'bare' } })
  await send('DELETE', `${path}/bare`, {})
  expect((await send('DELETE', `${path}/bare`, {})).body).toMatchObject({ kind: 'Namespace' })
})

it('returns a pod as it was stored if a second deletion removes its last finalizer', async () => {
  await send('POST', `${core}/pods`, { metadata: { name: 'a' }, spec })
  await send('DELETE', `${core}/pods/a`, { propagationPolicy: 'Foreground' })
  const { body } = await send('DELETE', `${core}/pods/a`, { propagationPolicy: 'Background' })
  expect(body).toHaveProperty('metadata.finalizers', ['foregroundDeletion'])
  expect((await send('GET', `${core}/pods/a`)).code).toBe(404)
})
