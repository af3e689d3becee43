import { afterEach, describe, expect, it } from 'vitest'
import type { ValidatingAdmissionPolicy } from '../../api/types/admissionregistration-v1.js'
import type { CustomResourceDefinition } from '../../api/types/apiextensions-v1.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { runTestControllers, type TestControllers } from '../testdata/run.js'
import { validatingAdmissionPolicyStatusController } from './validating-admission-policy-status.js'

const policy = (name: string, ...expressions: string[]): ValidatingAdmissionPolicy => ({
  metadata: { name },
  spec: {
    matchConstraints: {
      resourceRules: [{ apiGroups: ['apps'], apiVersions: ['v1'], operations: ['CREATE'], resources: ['deployments'] }],
    },
    variables: [{ name: 'replicas', expression: 'object.spec.replicas' }],
    validations: expressions.map((expression) => ({ expression })),
  },
})

describe('validatingadmissionpolicy-status-controller (KEP-3488)', () => {
  let run: TestControllers | undefined
  afterEach(() => run?.stop())

  it('reports expressions that fail type checking for the matched kinds', async () => {
    const clock = new VirtualClock()
    const { client, get, eventually } = (run = await runTestControllers({
      controllers: [validatingAdmissionPolicyStatusController()],
      clock,
    }))
    const of = client.resource<ValidatingAdmissionPolicy>(resources.validatingAdmissionPolicies)
    await of.create(
      policy(
        'good',
        'object.spec.replicas < 100',
        'variables.replicas > 0 && request.operation == "CREATE"',
        'object.spec.template.spec.containers.all(c, c.image != "")',
      ),
    )
    await of.create(policy('bad', 'object.spec.nothing < 100', "variables.replicas < 'x'", 'object.metadata.name != ""'))
    await eventually(async () => {
      const good = await get<ValidatingAdmissionPolicy>(resources.validatingAdmissionPolicies, '', 'good')
      expect(good.status).toEqual({ observedGeneration: 1, typeChecking: {} })
      const bad = await get<ValidatingAdmissionPolicy>(resources.validatingAdmissionPolicies, '', 'bad')
      expect(bad.status?.typeChecking?.expressionWarnings?.map(({ fieldRef }) => fieldRef)).toEqual([
        'spec.validations[0].expression',
        'spec.validations[1].expression',
      ])
      expect(bad.status?.typeChecking?.expressionWarnings?.[0]?.warning).toMatch(
        /^apps\/v1, Kind=Deployment: ERROR: <input>:1:12: undefined field/,
      )
    })
  })

  it('checks custom resources without permission to read CRDs', async () => {
    const { client, get, eventually } = (run = await runTestControllers({
      controllers: [validatingAdmissionPolicyStatusController()],
      clock: new VirtualClock(),
      through: (server) => ({
        ...server,
        request: (request) => (request.path.includes('customresourcedefinitions') ? expect.unreachable() : server.request(request)),
      }),
    }))
    const openAPIV3Schema = { type: 'object', properties: { size: { type: 'integer' } } }
    await client.resource<CustomResourceDefinition>(resources.customResourceDefinitions).create({
      metadata: { name: 'widgets.example.com' },
      spec: {
        group: 'example.com',
        scope: 'Namespaced',
        names: { plural: 'widgets', kind: 'Widget' },
        versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema } }],
      },
    })
    await eventually(() => client.resource({ group: 'example.com', version: 'v1', resource: 'widgets' }).list('default'))
    await client.resource<ValidatingAdmissionPolicy>(resources.validatingAdmissionPolicies).create({
      metadata: { name: 'widgets' },
      spec: {
        matchConstraints: {
          resourceRules: [{ apiGroups: ['example.com'], apiVersions: ['v1', 'v2'], operations: ['CREATE'], resources: ['widgets'] }],
        },
        validations: [{ expression: "object.size > 1 && object.metadata.name != ''" }, { expression: "object.size > '1'" }],
      },
    })
    await eventually(async () => {
      const { status } = await get<ValidatingAdmissionPolicy>(resources.validatingAdmissionPolicies, '', 'widgets')
      expect(status?.typeChecking?.expressionWarnings).toEqual([
        {
          fieldRef: 'spec.validations[1].expression',
          warning: expect.stringContaining("found no matching overload for '_>_' applied to '(int, string)'"),
        },
      ])
    })
  })
})
