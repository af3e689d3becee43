/** ValidatingAdmissionPolicy and MutatingAdmissionPolicy against a whole API server (KEP-3488, KEP-3962). */
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import type { KubeObject } from '../../../api/object.js'
import type {
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
} from '../../../api/types/admissionregistration-v1.js'
import type { ConfigMap } from '../../../api/types/core-v1.js'
import { resources } from '../../../client/resources.js'
import { restClient } from '../../../client/rest-client.js'
import { type TestApiServer, testApiServer } from '../../../client/testdata/api-server.js'

const group = { group: 'admissionregistration.k8s.io', version: 'v1' }
const resourceRules = [
  { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE' as const, 'UPDATE' as const], resources: ['configmaps'] },
]

describe('admission policies', () => {
  let api: TestApiServer
  beforeEach(async () => {
    api = await testApiServer()
  })
  afterEach(() => api.stop())

  const of = <T extends KubeObject>(resource: string) => api.client.resource<T>({ ...group, resource })
  const configMaps = () => api.client.resource<ConfigMap>({ group: '', version: 'v1', resource: 'configmaps' })
  const make = (name: string, data: Record<string, string> = {}, labels: Record<string, string> = {}) =>
    configMaps().create({ metadata: { name, namespace: 'default', labels }, data })
  /** Waits for the watch cache to catch up with earlier writes. */
  const settled = async (resource: string) => {
    const cacher = api.server.resources.get(group.group, group.version, resource)?.stored.cacher
    await cacher?.fresh()
  }

  async function validate(
    spec: NonNullable<ValidatingAdmissionPolicy['spec']>,
    binding: Partial<ValidatingAdmissionPolicyBinding['spec']> = {},
  ): Promise<void> {
    await of<ValidatingAdmissionPolicy>('validatingadmissionpolicies').create({
      metadata: { name: 'p' },
      spec: { matchConstraints: { resourceRules }, ...spec },
    })
    await of<ValidatingAdmissionPolicyBinding>('validatingadmissionpolicybindings').create({
      metadata: { name: 'b' },
      spec: { policyName: 'p', validationActions: ['Deny'], ...binding },
    })
    await settled('validatingadmissionpolicies')
    await settled('validatingadmissionpolicybindings')
  }

  async function mutate(name: string, spec: NonNullable<MutatingAdmissionPolicy['spec']>): Promise<void> {
    await of<MutatingAdmissionPolicy>('mutatingadmissionpolicies').create({
      metadata: { name },
      spec: { matchConstraints: { resourceRules }, reinvocationPolicy: 'Never', ...spec },
    })
    await of<MutatingAdmissionPolicyBinding>('mutatingadmissionpolicybindings').create({ metadata: { name }, spec: { policyName: name } })
    await settled('mutatingadmissionpolicies')
    await settled('mutatingadmissionpolicybindings')
  }

  it('deny with the reason and message of the first failed validation', async () => {
    await validate({
      variables: [{ name: 'size', expression: 'has(object.data) ? object.data.size() : 0' }],
      validations: [
        { expression: 'variables.size < 2', messageExpression: "'%d is too many'.format([variables.size])", reason: 'Forbidden' },
      ],
    })
    await make('a', { x: '1' })
    await expect(make('b', { x: '1', y: '2' })).rejects.toMatchObject({
      code: 403,
      status: {
        reason: 'Forbidden',
        details: { name: 'b', kind: 'configmaps', causes: [{ message: expect.stringContaining('2 is too many') as string }] },
      },
    })
  })

  it('validate only matching requests, and honor failurePolicy: Ignore', async () => {
    await validate({
      failurePolicy: 'Ignore',
      matchConstraints: { resourceRules, objectSelector: { matchLabels: { guarded: 'yes' } } },
      matchConditions: [{ name: 'not-x', expression: "object.metadata.name != 'x'" }],
      validations: [{ expression: "object.data.mode == 'on'" }],
    })
    await make('free', { mode: 'off' })
    await make('x', { mode: 'off' }, { guarded: 'yes' })
    await configMaps().create({ metadata: { name: 'broken', namespace: 'default', labels: { guarded: 'yes' } } })
    await expect(make('held', { mode: 'off' }, { guarded: 'yes' })).rejects.toMatchObject({ code: 422 })
  })

  it('can check the permissions of the requesting user', async () => {
    await validate({
      validations: [{ expression: "authorizer.group('').resource('secrets').namespace('default').check('get').allowed()" }],
    })
    await make('a')
    const metadata = { name: 'writer', namespace: 'default' }
    await api.client
      .resource(resources.roles)
      .create({ metadata, rules: [{ apiGroups: [''], resources: ['configmaps'], verbs: ['create'] }] })
    await api.client.resource(resources.roleBindings).create({
      metadata,
      roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'writer' },
      subjects: [{ kind: 'User', name: 'jane' }],
    })
    await api.server.catchUp()
    const jane = restClient(api.server.transport({ name: 'jane', groups: [] }))
    await expect(jane.resource(resources.configMaps).create({ metadata })).rejects.toThrow('failed expression: authorizer.group')
  })

  it("warn instead of denying if the binding's action is Warn", async () => {
    await validate({ validations: [{ expression: 'false', message: 'never' }] }, { validationActions: ['Warn'] })
    const answer = await api.client.raw({
      method: 'POST',
      path: '/api/v1/namespaces/default/configmaps',
      headers: { 'content-type': 'application/json' },
      body: new TextEncoder().encode(JSON.stringify({ metadata: { name: 'a' } })),
    })
    expect(answer.status).toBe(201)
    expect(JSON.stringify([...Object.entries(answer.headers)])).toContain('never')
  })

  it('deny on a configuration error even if the action is Warn', async () => {
    const paramKind = { apiVersion: 'v1', kind: 'ConfigMap' }
    const binding = { validationActions: ['Warn' as const], paramRef: { name: 'none', parameterNotFoundAction: 'Deny' } }
    await validate({ paramKind, validations: [{ expression: 'true' }] }, binding)
    await expect(make('a')).rejects.toMatchObject({ code: 422 })
  })

  it('deny all matching requests while their paramKind is not served, regardless of bindings', async () => {
    const elsewhere = { matchResources: { namespaceSelector: { matchLabels: { elsewhere: 'yes' } } } }
    await validate({ paramKind: { apiVersion: 'example.com/v1', kind: 'Limit' }, validations: [{ expression: 'true' }] }, elsewhere)
    await expect(make('a')).rejects.toMatchObject({ code: 422, message: expect.stringMatching(/failed to configure policy/) as string })
  })

  it('see null params if the binding has no paramRef', async () => {
    await validate({
      paramKind: { apiVersion: 'v1', kind: 'ConfigMap' },
      validations: [{ expression: "params == null && object.metadata.name != 'b'" }],
    })
    await make('a')
    await expect(make('b')).rejects.toMatchObject({ code: 422 })
  })

  it('resolve parameters by name and deny if required ones are missing', async () => {
    const params = { paramKind: { apiVersion: 'v1', kind: 'ConfigMap' } }
    await make('limits', { max: 'b' })
    await validate(
      { ...params, validations: [{ expression: "object.metadata.name == 'limits' || object.metadata.name < params.data.max" }] },
      { paramRef: { name: 'limits', parameterNotFoundAction: 'Deny' } },
    )
    await make('a')
    await expect(make('c')).rejects.toMatchObject({ code: 422 })
    await configMaps().delete('default', 'limits')
    await api.server.resources.get('', 'v1', 'configmaps')?.stored.cacher.fresh()
    await expect(make('aa')).rejects.toMatchObject({ code: 422 })
  })

  it('mutate with apply configurations and JSON patches, and are reinvoked if needed', async () => {
    await mutate('a', {
      reinvocationPolicy: 'IfNeeded',
      mutations: [
        {
          patchType: 'JSONPatch',
          jsonPatch: { expression: "'late' in object.data ? [JSONPatch{op: 'add', path: '/data/seen', value: 'yes'}] : []" },
        },
      ],
    })
    await mutate('b', {
      mutations: [
        {
          patchType: 'ApplyConfiguration',
          applyConfiguration: { expression: "Object{data: {'late': '1'}, metadata: Object.metadata{labels: {'l': object.metadata.name}}}" },
        },
      ],
    })
    const made = await make('x', { k: 'v' })
    expect(made.data).toEqual({ k: 'v', late: '1', seen: 'yes' })
    expect(made.metadata.labels).toEqual({ l: 'x' })
  })

  it('leave an object alone that fails a test of their JSON patch', async () => {
    const patch = "[JSONPatch{op: 'test', path: '/data/k', value: '1'}, JSONPatch{op: 'add', path: '/data/seen', value: 'yes'}]"
    await mutate('a', { mutations: [{ patchType: 'JSONPatch', jsonPatch: { expression: patch } }] })
    expect((await make('x', { k: '1' })).data).toEqual({ k: '1', seen: 'yes' })
    expect((await make('y', { k: '2' })).data).toEqual({ k: '2' })
    // A `test` operation whose parent path is missing is an error.
    await expect(make('z')).rejects.toMatchObject({ code: 403 })
  })

  it('fail the request if a mutation fails', async () => {
    await mutate('a', {
      mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression: "Object{spec: Object.spec{x: 'y'}}" } }],
    })
    await expect(make('x')).rejects.toMatchObject({ code: 403, status: { reason: 'Invalid' } })
  })

  it('apply the remaining mutations if failures are ignored', async () => {
    const label = {
      patchType: 'ApplyConfiguration' as const,
      applyConfiguration: { expression: "Object{metadata: Object.metadata{labels: {'l': 'x'}}}" },
    }
    const wrong = { patchType: 'ApplyConfiguration' as const, applyConfiguration: { expression: "Object{spec: Object.spec{x: 'y'}}" } }
    await mutate('a', { failurePolicy: 'Ignore', mutations: [wrong, label] })
    expect((await make('x')).metadata.labels).toEqual({ l: 'x' })
  })

  it('reject apply configurations for a kind from another group, or with a null', async () => {
    const scale = [{ apiGroups: ['apps'], apiVersions: ['v1'], operations: ['UPDATE' as const], resources: ['deployments/scale'] }]
    const replicas = (value: string) => [
      { patchType: 'ApplyConfiguration' as const, applyConfiguration: { expression: `Object{spec: Object.spec{replicas: ${value}}}` } },
    ]
    await mutate('a', { matchConstraints: { resourceRules: scale }, mutations: replicas('3') })
    const data = { patchType: 'ApplyConfiguration' as const, applyConfiguration: { expression: 'Object{immutable: null}' } }
    await mutate('b', { mutations: [data] })
    const deployments = api.client.resource({ group: 'apps', version: 'v1', resource: 'deployments' })
    const labels = { app: 'web' }
    const template = { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } }
    await deployments.create({
      metadata: { name: 'web', namespace: 'default' },
      spec: { selector: { matchLabels: labels }, template },
    } as KubeObject)
    const patch = { type: 'merge' as const, body: { spec: { replicas: 2 } } }
    await expect(deployments.patch('default', 'web', patch, { subresource: 'scale' })).rejects.toMatchObject({ code: 403 })
    await expect(make('x')).rejects.toMatchObject({ code: 403, status: { reason: 'Invalid' } })
  })

  it('are rejected with the field path of each invalid expression', async () => {
    await expect(
      validate({
        validations: [{ expression: 'params.x' }, { expression: 'object.' }],
        variables: [{ name: 'a', expression: 'variables.b' }],
      }),
    ).rejects.toMatchObject({
      status: {
        details: {
          causes: [
            { field: 'spec.variables[0].expression' },
            { field: 'spec.validations[0].expression' },
            { field: 'spec.validations[1].expression' },
          ],
        },
      },
    })
  })
})
