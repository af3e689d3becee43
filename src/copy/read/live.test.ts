import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { ConnectionError } from '../../client/client.js'
import { restClient } from '../../client/rest-client.js'
import { readLiveCopy } from './live.js'
import { VersionFactFinder } from './versions/finder.js'

const page = (name, token?) => ({ metadata: { continue: token }, items: [{ metadata: { name, annotations: { note: 'canary' } } }] })
const failure = (code, metadata = {}) => ({ kind: 'Status', code, message: 'failed', metadata })

/** Reads from a server that gives each path its responses in turn. Other lists are empty. */
function readFrom(responses, versions?) {
  const request = async ({ path }) => {
    const response = responses[path.replace(/\?limit=\d+/, '')]?.shift() ?? { metadata: {}, items: [] }
    if (response instanceof Error) throw response
    return {
      status: response.code ?? 200,
      headers: {},
      body: Buffer.from(typeof response === 'string' ? response : JSON.stringify(response)),
    }
  }
  return readLiveCopy({ name: 'prod', client: restClient({ request }), clock: new VirtualClock(), versions })
}

it('continues a list after a lost connection and after an expired token', async () => {
  const { objects } = await readFrom({
    '/api/v1/pods': [new ConnectionError('reset'), page('a', 'old')],
    '/api/v1/pods&continue=old': [failure(410, { continue: 'new' })],
    '/api/v1/pods&continue=new': [page('b')],
  })
  expect(objects.map(({ metadata }) => metadata.name)).toEqual(['a', 'b'])
  expect(JSON.stringify(objects)).not.toContain('canary')
})

it('tries earlier versions, and names forbidden and unserved kinds', async () => {
  const copy = await readFrom({
    '/apis/resource.k8s.io/v1/deviceclasses': [failure(404)],
    '/apis/resource.k8s.io/v1beta2/deviceclasses': [page('gpu')],
    '/apis/policy/v1/poddisruptionbudgets': [failure(403)],
    '/apis/node.k8s.io/v1/runtimeclasses': [failure(404)],
  })
  expect(copy).toMatchObject({
    objects: [{ apiVersion: 'resource.k8s.io/v1' }],
    gaps: [{ kind: 'PodDisruptionBudget' }, { kind: 'RuntimeClass' }],
  })
})

it.each(['nodes', 'pods'])('fails without %s', async (resource) => {
  await expect(readFrom({ [`/api/v1/${resource}`]: [failure(403)] })).rejects.toThrow(`cannot list the ${resource} of prod`)
})

it('counts forbidden budgets and policies as omissions', async () => {
  const { gaps } = await readFrom({
    '/apis/policy/v1/poddisruptionbudgets': [failure(403)],
    '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies': [failure(403)],
    '/apis/admissionregistration.k8s.io/v1/mutatingadmissionpolicybindings': [failure(403)],
  })
  expect(gaps.flatMap(({ omitted = [] }) => omitted.map(({ subject }) => subject)).sort()).toEqual([
    'MutatingAdmissionPolicyBinding objects',
    'PodDisruptionBudget objects',
    'ValidatingAdmissionPolicy objects',
  ])
})

it('finds the calls of one pod for each controller', async () => {
  const podNamed = (name) => ({
    metadata: { name, uid: name, ownerReferences: [{ uid: 'set', controller: true }] },
    spec: { containers: [{ env: [{ name: 'DB_HOST', value: 'db' }] }] },
  })
  const { calls } = await readFrom({
    '/api/v1/pods': [{ metadata: {}, items: ['a', 'b'].map(podNamed) }],
    '/api/v1/services': [page('db')],
  })
  expect(calls).toEqual([{ caller: { kind: 'Pod', namespace: 'default', name: 'a' }, service: 'default/db' }])
})

it('searches the other kinds that lose an API in their preferred versions, and names those that are forbidden', async () => {
  const group = 'flowcontrol.apiserver.k8s.io'
  const resources = ['FlowSchema', 'PriorityLevelConfiguration'].map((kind) => ({
    resource: `${kind.toLowerCase()}s`,
    responseKind: { kind },
    verbs: ['list'],
  }))
  const versions = ['v1', 'v1beta3'].map((version) => ({ version, resources }))
  const managedBy = (apiVersion) => ({
    metadata: {},
    items: [{ metadata: { name: 'a', managedFields: [{ manager: 'deployer', apiVersion }] } }],
  })
  const responses = () => ({
    '/version': [{ gitVersion: 'v1.31.4-eks-2d5f260' }],
    '/metrics': ['apiserver_request_total 1'],
    '/apis': [{ kind: 'APIGroupDiscoveryList', items: [{ metadata: { name: group }, versions }] }],
    '/apis/batch/v1/cronjobs': [managedBy('batch/v1beta1')],
    [`/apis/${group}/v1/flowschemas`]: [managedBy(`${group}/v1beta3`)],
    [`/apis/${group}/v1/prioritylevelconfigurations`]: [failure(403)],
  })
  expect((await readFrom(responses(), new VersionFactFinder(32))).versionFacts).toMatchObject({
    serverVersion: 'v1.31.4-eks-2d5f260',
    apiUses: [{ subject: 'CronJob default/a' }, { subject: 'FlowSchema a', client: 'deployer' }],
    unread: [expect.stringMatching(/prioritylevelconfigurations.* is forbidden/)],
  })
  expect((await readFrom(responses(), new VersionFactFinder(31))).versionFacts.unread).toEqual([])
})

it("reads the server's version for a namespace that enforces Pod Security, and does without it", async () => {
  const versionWith = async (labels, version) => {
    const namespaces = { metadata: {}, items: [{ metadata: { name: 'shop', labels } }] }
    return (await readFrom({ '/api/v1/namespaces': [namespaces], '/version': [version] })).serverVersion
  }
  const enforced = { 'pod-security.kubernetes.io/enforce': 'baseline' }
  expect(await versionWith(enforced, { gitVersion: 'v1.33.1' })).toBe('v1.33.1')
  expect(await versionWith(enforced, failure(403))).toBeUndefined()
  expect(await versionWith({}, { gitVersion: 'v1.33.1' })).toBeUndefined()
})

it('requests Secrets, ConfigMaps, metrics and kubelets only for the check of a version', async () => {
  const optionalPaths = async (versions?) => {
    const paths = []
    const ready = { metadata: { name: 'a1' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } }
    const request = async ({ path }) => {
      paths.push(path)
      const items = path.startsWith('/api/v1/nodes?') ? [ready] : []
      return { status: 200, headers: {}, body: Buffer.from(JSON.stringify({ metadata: {}, items })) }
    }
    await readLiveCopy({ name: 'prod', client: restClient({ request }), clock: new VirtualClock(), versions })
    return [...new Set(paths.flatMap((path) => /secrets|configmaps|metrics|configz/.exec(path) ?? []))].toSorted()
  }
  expect(await optionalPaths()).toEqual([])
  expect(await optionalPaths(new VersionFactFinder(35))).toEqual(['configmaps', 'configz', 'metrics', 'secrets'])
})
