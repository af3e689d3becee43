/** Tests the audit annotations that admission plugins add under upstream's keys. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { resources } from '../../client/resources.js'
import { type TestApiServer, testApiServer } from '../../client/testdata/api-server.js'
import type { AuditEvent } from './event.js'
import { readAuditPolicy } from './policy.js'

const admission = { group: 'admissionregistration.k8s.io', version: 'v1' }

describe('annotations of audit events', () => {
  const events: AuditEvent[] = []
  let api: TestApiServer
  beforeAll(async () => {
    const policy = readAuditPolicy('{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: Metadata}]}', 'policy')
    const sink = { write: (written: readonly AuditEvent[]) => events.push(...written) > 0, close: () => Promise.resolve() }
    api = await testApiServer(realClock(), { audit: { policy, sinks: [sink] } })
  })
  afterAll(() => api.stop())
  const annotationsOf = (name: string) =>
    events.findLast(({ objectRef, stage }) => stage === 'ResponseComplete' && objectRef?.name === name)?.annotations

  it("record a policy's failures and auditAnnotations", async () => {
    const make = (resource: string, object: object) => api.client.resource({ ...admission, resource }).create(object as never)
    const rule = { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }
    await make('validatingadmissionpolicies', {
      metadata: { name: 'named' },
      spec: {
        matchConstraints: { resourceRules: [rule] },
        validations: [{ expression: "object.metadata.name != 'odd'", message: 'odd name' }],
        auditAnnotations: [{ key: 'size', valueExpression: 'string(size(object.metadata.name))' }],
      },
    })
    await make('validatingadmissionpolicybindings', {
      metadata: { name: 'everywhere' },
      spec: { policyName: 'named', validationActions: ['Audit'] },
    })
    for (const resource of ['validatingadmissionpolicies', 'validatingadmissionpolicybindings'])
      await api.server.resources.get(admission.group, 'v1', resource)?.stored.cacher.fresh()
    await api.client.resource(resources.configMaps).create({ metadata: { name: 'odd', namespace: 'default' } })
    const annotations = annotationsOf('odd') ?? {}
    expect(annotations['named/size']).toBe('3')
    expect(JSON.parse(annotations['validation.policy.admission.k8s.io/validation_failure'] ?? '')).toEqual([
      { message: 'odd name', policy: 'named', binding: 'everywhere', expressionIndex: 0, validationActions: ['Audit'] },
    ])
  })

  it('record the enforced Pod Security level and violations of the audit level', async () => {
    const labels = { 'pod-security.kubernetes.io/enforce': 'baseline', 'pod-security.kubernetes.io/audit': 'restricted' }
    await api.client.resource(resources.namespaces).create({ metadata: { name: 'strict', labels } })
    await api.client.resource(resources.serviceAccounts).create({ metadata: { name: 'default', namespace: 'strict' } })
    for (const { resource } of [resources.namespaces, resources.serviceAccounts])
      await api.server.resources.get('', 'v1', resource)?.stored.cacher.fresh()
    const pod = { metadata: { name: 'p', namespace: 'strict' }, spec: { containers: [{ name: 'c', image: 'i' }] } }
    await api.client.resource(resources.pods).create(pod as never)
    const annotations = annotationsOf('p') ?? {}
    expect(annotations['pod-security.kubernetes.io/enforce-policy']).toBe('baseline:latest')
    expect(annotations['pod-security.kubernetes.io/audit-violations']).toMatch(/would violate PodSecurity "restricted:latest"/)
  })
})
