import { expect, it } from 'vitest'
import { isInferred } from '../seed/inferred.js'
import { seedOf } from '../seed/seed.js'
import { completenessOf, showsServices } from './completeness.js'
import { unseenServicesOf } from './webhook-services.js'

const exported = (kind, namespace = 'shop', name = 'a') => ({
  apiVersion: 'v1',
  kind,
  metadata: { namespace, name, uid: 'a', resourceVersion: '1' },
})
const configuration = (metadata, failurePolicy = 'Fail') => ({
  kind: 'ValidatingWebhookConfiguration',
  metadata,
  webhooks: [{ failurePolicy, clientConfig: { service: { namespace: 'hooks', name: 'policy' } } }, { clientConfig: { url: 'https://a' } }],
})
const declared = configuration({ name: 'a' })
const stored = configuration({ name: 'a', uid: 'a', resourceVersion: '1' })
const complete = ['Pod', 'Node', 'Namespace', 'Service', 'EndpointSlice', 'ServiceAccount', 'PriorityClass'].map((kind) => exported(kind))

it.each([
  ['manifests', [declared], [], false],
  ['manifests and exported nodes', [declared, exported('Node')], [], false],
  ['manifests and a partial export', [declared, exported('Pod')], [], true],
  ['an export of only webhooks', [stored], [], true],
  ['a partial export with the Service', [stored, exported('Service', 'hooks', 'policy')], [], false],
  ['a complete export', [stored, ...complete], [], false],
  ['a bundle that lists its namespace', [stored, exported('Service', 'hooks')], ['Pod', 'Service'], false],
  ['a bundle of other namespaces', [stored, exported('Service')], ['Pod', 'Service'], true],
])('the Service of a webhook in %s', (_, all, kinds, isUnseen) => {
  const objects = all.filter(({ metadata }) => metadata.uid)
  const listed = new Set(kinds)
  const { keys, gaps } = unseenServicesOf(all, showsServices(objects, listed, completenessOf(objects, [], listed)))
  expect(keys).toEqual(isUnseen ? ['hooks/policy'] : [])
  expect(gaps.flatMap(({ omitted }) => omitted)).toEqual(isUnseen ? [{ subject: 'Service hooks/policy' }] : [])
})

it('the unseen Service of a webhook that fails open matters only to a rehearsal', () => {
  const { gaps } = unseenServicesOf([configuration({}, 'Ignore')], () => false)
  expect(gaps).toMatchObject([{ omitted: [{ limit: { uses: ['loss', 'drain'] } }] }])
})

it('a seed infers an unseen Service', () => {
  const { objects } = seedOf({ source: 'test', takenAtMs: 0, objects: [], manifests: [], gaps: [], unseenServices: ['hooks/policy'] })
  expect(objects.filter(isInferred).find(({ kind }) => kind === 'Service')).toMatchObject({
    metadata: { name: 'policy' },
    spec: { type: 'ExternalName' },
  })
})
