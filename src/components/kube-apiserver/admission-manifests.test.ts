import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { parseManifests } from '../../apiserver/admission/static-manifests/parse-manifests.js'
import { ApiserverHost } from '../testdata/apiserver-host.js'

const apiVersion = 'admissionregistration.k8s.io/v1'
const name = 'guard.static.k8s.io'
const kinds = ['ValidatingAdmissionPolicy', 'ValidatingAdmissionPolicyBinding']
const policy = (forbiddenName: string, metadata = { name }) => ({
  apiVersion,
  kind: kinds[0],
  metadata,
  spec: {
    matchConstraints: { resourceRules: [{ apiGroups: ['*'], apiVersions: ['*'], operations: ['CREATE'], resources: ['*'] }] },
    validations: [{ expression: `object.metadata.name != '${forbiddenName}'` }],
  },
})
const binding = { apiVersion, kind: kinds[1], metadata: { name }, spec: { policyName: name, validationActions: ['Deny'] } }
const yaml = (...objects: object[]) => objects.map((object) => JSON.stringify(object)).join('\n---\n')

const host = new ApiserverHost()
beforeAll(() => host.start())
afterAll(() => host.stop())

it('applies static policies from the start, also to admission configuration, and reloads them', async () => {
  const configuration = { apiVersion: 'apiserver.config.k8s.io/v1', kind: `${kinds[0]}Configuration`, staticManifestsDir: '/policies' }
  const plugins = [{ name: kinds[0], configuration }]
  host.write('admission.yaml', JSON.stringify({ apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AdmissionConfiguration', plugins }))
  const start = () => host.apiserver('--admission-control-config-file=/admission.yaml')
  await expect(start()).rejects.toThrow('cannot read staticManifestsDir')
  host.write('policies/guard.yaml', yaml(policy('first'), binding))
  const server = await start()
  const create = async (path: string, name: string) =>
    (await server.ask(`${path}?dryRun=All`, { method: 'POST', client: host.admin, body: { metadata: { name } } })).status
  const namespaces = '/api/v1/namespaces'
  expect([await create(namespaces, 'first'), await create(namespaces, 'second')]).toEqual([422, 201])
  const webhooks = `/apis/${apiVersion}/validatingwebhookconfigurations`
  expect([await create(webhooks, 'first'), await create(webhooks, 'second')]).toEqual([422, 201])
  host.write('policies/guard.yaml', yaml(policy('second'), binding))
  await vi.waitFor(async () => expect(await create(namespaces, 'second')).toBe(422), { timeout: 15_000 })
  expect(await create(namespaces, 'first')).toBe(201)
  await server.stop()
})

it.each([
  ['must end with ".static.k8s.io"', [policy('x', { name: 'guard' })]],
  ['is also named', [policy('x'), policy('y')]],
  ['does not exist in the directory', [binding]],
  ['but found ConfigMap of v1', [{ apiVersion: 'v1', kind: 'ConfigMap' }]],
  [
    'spec.paramRef: Forbidden',
    [policy('x'), { ...binding, spec: { ...binding.spec, paramRef: { name: 'p', parameterNotFoundAction: 'Deny' } } }],
  ],
  ['spec.typo: Forbidden: unknown field', [{ ...binding, spec: { ...binding.spec, typo: 1 } }]],
  ['spec.validations[0].expression', [{ kind: 'List', items: [policy("' +")] }]],
])('rejects manifests with the error: %s', (message, objects) => {
  const parse = () => parseManifests([{ path: 'a.yaml', text: yaml(...objects) }], kinds)
  expect(parse).toThrow(message)
  expect(parse).toThrow('a.yaml: ')
})
