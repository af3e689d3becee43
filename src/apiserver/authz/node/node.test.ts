import { expect, it } from 'vitest'
import { resources } from '../../../client/resources.js'
import { FakeAccess } from '../../testdata/fake-access.js'
import { allowedVerbs, attributes } from '../testdata/attributes.js'
import { nodeAuthorizer } from './node.js'

const node = { name: 'system:node:n1', groups: ['system:nodes'] }
const reads = 'get list watch'
const writes = 'create update patch delete'

const nodeRules = [
  { apiGroups: [''], resources: ['pods'], verbs: ['get', 'list', 'watch', 'create', 'delete'] },
  { apiGroups: [''], resources: ['nodes'], verbs: ['get', 'list', 'watch', 'create'] },
  { apiGroups: [''], resources: ['nodes/status', 'pods/status'], verbs: ['get', 'patch'] },
  { apiGroups: [''], resources: ['services', 'secrets', 'configmaps', 'persistentvolumes', 'serviceaccounts'], verbs: ['list'] },
  { nonResourceURLs: ['/version'], verbs: ['get'] },
]

const pod = (name, spec, metadata, status) => ({ metadata: { name, namespace: 'ns', ...metadata }, spec, status })
const uses = (name) => ({
  containers: [],
  serviceAccountName: name,
  resourceClaims: [{ name: 'gpu', resourceClaimName: name }],
  volumes: [{ secret: { secretName: name } }, { configMap: { name } }, { persistentVolumeClaim: { claimName: name } }],
})

/** The objects that are named "mine" belong to n1, and those that are named "theirs" to n2. */
function addObjects(access) {
  for (const [name, nodeName] of Object.entries({ mine: 'n1', theirs: 'n2' })) {
    const csi = { nodeStageSecretRef: { name, namespace: 'csi' } }
    access.add(resources.pods, pod(name, { nodeName, ...uses(name) }))
    access.add(resources.persistentVolumes, { metadata: { name }, spec: { claimRef: { namespace: 'ns', name }, csi } })
    access.add(resources.volumeAttachments, { metadata: { name }, spec: { nodeName } })
    access.add(resources.resourceSlices, { metadata: { name }, spec: { nodeName } })
    access.add(resources.podCertificateRequests, { metadata: { name, namespace: 'ns' }, spec: { nodeName } })
  }
  const mirror = { annotations: { 'kubernetes.io/config.mirror': 'hash' } }
  access.add(resources.pods, pod('mirror', { nodeName: 'n1', ...uses('mirrored') }, mirror))
}

function start({ isLate = false } = {}) {
  const access = new FakeAccess()
  if (isLate) addObjects(access)
  const authorizer = nodeAuthorizer(access, nodeRules)
  if (!isLate) addObjects(access)
  return { access, authorizer, verbsOn: (target, user = node) => allowedVerbs(authorizer, user, target) }
}

it.each([
  ['secrets ns/mine', reads],
  ['secrets csi/mine', reads],
  ['secrets ns/theirs', ''],
  ['secrets csi/theirs', ''],
  ['secrets other/mine', ''],
  ['secrets ns/mirrored', ''],
  ['secrets ns/', ''],
  ['secrets/status ns/mine', ''],
  ['secrets.example.com ns/mine', ''],
  ['configmaps ns/mine', reads],
  ['configmaps ns/theirs', ''],
  ['resourceclaims.resource.k8s.io ns/mine', 'get'],
  ['resourceclaims.resource.k8s.io ns/theirs', ''],
  ['persistentvolumeclaims ns/mine', 'get'],
  ['persistentvolumeclaims ns/theirs', ''],
  ['persistentvolumeclaims/status ns/mine', 'update patch'],
  ['persistentvolumeclaims/status ns/theirs', ''],
  ['persistentvolumes mine', 'get'],
  ['persistentvolumes theirs', ''],
  ['volumeattachments.storage.k8s.io mine', 'get'],
  ['volumeattachments.storage.k8s.io theirs', ''],
  ['volumeattachments.storage.k8s.io missing', ''],
  ['serviceaccounts ns/mine', 'get'],
  ['serviceaccounts ns/theirs', ''],
  ['serviceaccounts/token ns/mine', 'create'],
  ['serviceaccounts/token ns/theirs', ''],
  ['serviceaccounts/status ns/mine', ''],
  ['leases.coordination.k8s.io kube-node-lease/n1', `get ${writes}`],
  ['leases.coordination.k8s.io kube-node-lease/n2', 'create'],
  ['leases.coordination.k8s.io kube-system/n1', ''],
  ['csinodes.storage.k8s.io n1', `get ${writes}`],
  ['csinodes.storage.k8s.io n2', 'create'],
  ['csinodes/status.storage.k8s.io n1', ''],
  ['resourceslices.resource.k8s.io mine', `get ${writes}`],
  ['resourceslices.resource.k8s.io theirs', 'create'],
  ['resourceslices.resource.k8s.io ?spec.nodeName=n1', 'list watch create deletecollection'],
  ['resourceslices.resource.k8s.io ?spec.nodeName=n2', 'create'],
  ['resourceslices/status.resource.k8s.io mine', ''],
  ['podcertificaterequests.certificates.k8s.io ns/mine', 'get create'],
  ['podcertificaterequests.certificates.k8s.io ns/theirs', 'create'],
  ['podcertificaterequests.certificates.k8s.io ?spec.nodeName=n1', 'list watch create'],
  ['podcertificaterequests.certificates.k8s.io ?spec.nodeName=n2', 'create'],
  ['podcertificaterequests/status.certificates.k8s.io ns/mine', ''],
  ['nodes n1', `${reads} create`],
  ['nodes n2', 'create'],
  ['nodes', 'create'],
  ['nodes n2?metadata.name=n1', 'create'],
  ['nodes/status n2', 'get patch'],
  ['nodes/log n1', ''],
  ['nodes/configz n1', ''],
  ['nodes/proxy n1', ''],
  ['pods ns/mine', `${reads} create delete`],
  ['pods ns/theirs', 'create delete'],
  ['pods', 'create delete'],
  ['pods ?spec.nodeName=n1', 'list watch create delete'],
  ['pods ?a=b,spec.nodeName==n1', 'list watch create delete'],
  ['pods ?a=b\\,spec.nodeName=n1', 'create delete'],
  ['pods ?spec.nodeName!=n1', 'create delete'],
  ['pods/log ns/mine', ''],
  ['pods/status ns/theirs', 'get patch'],
  ['services', 'list'],
  ['endpoints', ''],
  ['/version', 'get'],
  ['/metrics', ''],
])('on %s, a node is allowed: %s', (target, verbs) => {
  expect(start().verbsOn(target)).toBe(verbs)
})

it.each([
  [{ name: 'system:node:n1', groups: [] }, false],
  [{ name: 'system:other:n1', groups: ['system:nodes'] }, false],
  [{ name: 'system:node:', groups: ['system:nodes'] }, true],
])('allows nothing to %j', (user, isNode) => {
  const { authorizer, verbsOn } = start()
  expect(verbsOn('services', user)).toBe('')
  expect(authorizer.rulesFor(user, '')).toEqual({
    resourceRules: [],
    nonResourceRules: [],
    incomplete: isNode,
    evaluationError: isNode ? expect.any(String) : undefined,
  })
})

it.each([
  ['get', 'secrets ns/', 'No Object name found'],
  ['patch', 'persistentvolumeclaims/status ns/', 'No Object name found'],
  ['get', 'serviceaccounts ns/', 'No Object name found'],
  ['list', 'nodes', 'cannot read all nodes'],
  ['get', 'nodes n2', "cannot read 'n2'"],
  ['get', 'pods ns/theirs', 'no relationship found'],
])('explains the rejection of %s on %s as upstream does', (verb, target, reason) => {
  expect(start().authorizer.authorize(attributes(node, verb, target)).reason).toContain(reason)
})

it('knows the objects that existed before it started', () => {
  expect(start({ isLate: true }).verbsOn('secrets csi/mine')).toBe(reads)
})

it.each([
  [resources.pods, 'ns'],
  [resources.persistentVolumes, ''],
])('revokes a Secret when one of the $resource is deleted', async (resource, namespace) => {
  const { access, verbsOn } = start()
  await access.client.resource(resource).delete(namespace, 'mine')
  expect(verbsOn('secrets csi/mine')).toBe('')
})

const bound = { nodeName: 'n1', containers: [] }
const debugged = { ...bound, ephemeralContainers: [{ envFrom: [{ secretRef: { name: 'new' } }] }] }
const templated = { ...bound, resourceClaims: [{ name: 'gpu', resourceClaimTemplateName: 'gpus' }] }
const claim = 'resourceclaims.resource.k8s.io ns/new'

it.each([
  ['is recreated', pod('p', { ...bound, ...uses('old') }, { uid: 'old' }), pod('p', { ...bound, ...uses('new') }), 'secrets ns/new'],
  ['is bound', pod('p', uses('new')), pod('p', { ...bound, ...uses('new') }), 'secrets ns/new'],
  ['gets an ephemeral container', pod('p', bound), pod('p', debugged), 'secrets ns/new'],
  [
    'gets a ResourceClaim from a template',
    pod('p', templated),
    pod('p', templated, {}, { resourceClaimStatuses: [{ name: 'gpu', resourceClaimName: 'new' }] }),
    claim,
  ],
  [
    'gets a ResourceClaim for an extended resource',
    pod('p', bound, {}, {}),
    pod('p', bound, {}, { extendedResourceClaimStatus: { resourceClaimName: 'new' } }),
    claim,
  ],
])('follows a pod that %s', (_, before, after, target) => {
  const { access, verbsOn } = start()
  const save = (object) => access.add(resources.pods, { ...object, metadata: { uid: 'same', ...object.metadata } })
  save(before)
  expect(verbsOn(target)).toBe('')
  save(after)
  expect(verbsOn(target)).toContain('get')
  save(before)
  expect(verbsOn(target)).toBe('')
})

it('ignores changes after it is stopped', () => {
  const { access, authorizer, verbsOn } = start()
  authorizer.stop()
  access.add(resources.pods, pod('p', { ...bound, ...uses('new') }))
  expect(verbsOn('secrets ns/new')).toBe('')
})

it('is not synced before its caches are', async () => {
  const access = new FakeAccess()
  const lister = (resource) => ({ ...access.lister(resource), synced: () => Promise.reject(new Error('still loading')) })
  await expect(nodeAuthorizer({ lister }, []).synced()).rejects.toThrow('still loading')
})
