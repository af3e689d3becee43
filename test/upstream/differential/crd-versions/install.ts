/** Installs the widget CRD, and admission webhooks and policies that each match only one of its versions. */
import { expect, vi } from 'vitest'
import type { ControlPlane } from '../../../support/kubernetes/control-plane.js'
import { create, send } from '../client.js'
import type { Hook, Webhooks } from './webhooks.js'
import { collection, group, type Values, type Version, valuesOf, versions, type Widget, widget, widgetCrd } from './widget.js'

/** Each kind of admission has a namespace, so that a difference points to its cause. */
export const namespaces = ['no-admission', 'webhooks', 'policies'] as const
type Namespace = (typeof namespaces)[number]

const only = (namespace: Namespace): object => ({ matchLabels: { 'kubernetes.io/metadata.name': namespace } })

function webhook(webhooks: Webhooks, hook: Hook, version: Version, more: object = {}): object {
  return {
    name: `${hook}.${group}`,
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    clientConfig: webhooks.clientConfig(hook),
    namespaceSelector: only('webhooks'),
    rules: [{ apiGroups: [group], apiVersions: [version], operations: ['*'], resources: ['widgets', 'widgets/status', 'widgets/scale'] }],
    ...more,
  }
}

function constraints(version: Version): object {
  const resources = ['widgets', 'widgets/status']
  return {
    namespaceSelector: only('policies'),
    resourceRules: [{ apiGroups: [group], apiVersions: [version], operations: ['CREATE', 'UPDATE'], resources }],
  }
}

/** Returns the admission objects by their resource. */
function admission(webhooks: Webhooks): Record<string, object> {
  const matchConditions = [{ name: 'not-glossy', expression: "object == null || object.?spec.?coat.orValue('') != 'gloss'" }]
  return {
    mutatingwebhookconfigurations: { webhooks: [webhook(webhooks, 'mutate', 'v2')] },
    validatingwebhookconfigurations: {
      webhooks: [webhook(webhooks, 'validate', 'v3', { matchConditions }), webhook(webhooks, 'exact', 'v1', { matchPolicy: 'Exact' })],
    },
    mutatingadmissionpolicies: {
      spec: {
        matchConstraints: constraints('v3'),
        matchConditions: [{ name: 'no-coat', expression: 'has(object.spec) && !has(object.spec.coat)' }],
        reinvocationPolicy: 'Never',
        mutations: [
          { patchType: 'JSONPatch', jsonPatch: { expression: "[JSONPatch{op: 'add', path: '/spec/coat', value: 'matte'}]" } },
          {
            patchType: 'ApplyConfiguration',
            applyConfiguration: { expression: "Object{spec: Object.spec{endpoints: [Object.spec.endpoints{name: 'policy', port: 1}]}}" },
          },
        ],
      },
    },
    mutatingadmissionpolicybindings: { spec: { policyName: 'widgets' } },
    validatingadmissionpolicies: {
      spec: {
        matchConstraints: constraints('v2'),
        validations: [
          {
            expression: "object.?spec.?look.?shade.orValue('') != 'black'",
            messageExpression: `'black is sold out in ' + request.kind.version + ', requested in ' + request.requestKind.version +
              ', was ' + (oldObject == null ? 'new' : oldObject.?spec.?look.?shade.orValue('unset'))`,
          },
        ],
      },
    },
    validatingadmissionpolicybindings: { spec: { policyName: 'widgets', validationActions: ['Deny'] } },
  }
}

async function checkActive(plane: ControlPlane, namespace: Namespace): Promise<void> {
  const dryRun = async (values: Values): Promise<Widget> => {
    const body = widget('v1', { name: 'probe' }, values)
    return (await send<Widget>(plane, { method: 'POST', path: `${collection('v1', namespace)}?dryRun=All`, body })).body
  }
  const allowed = await dryRun({ color: 'red' })
  expect(allowed.kind, JSON.stringify(allowed)).toBe('Widget')
  expect(valuesOf(allowed).finish).toBe('matte')
  expect(JSON.stringify(await dryRun({ color: 'black' }))).toContain('black is sold out')
}

export async function install(plane: ControlPlane, webhooks: Webhooks): Promise<void> {
  for (const name of namespaces) await create(plane, '/api/v1/namespaces', { metadata: { name } })
  await create(plane, '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', widgetCrd(webhooks.clientConfig('convert')))
  for (const [resource, object] of Object.entries(admission(webhooks)))
    await create(plane, `/apis/admissionregistration.k8s.io/v1/${resource}`, { metadata: { name: 'widgets' }, ...object })
}

/** Waits until the API server has loaded the CRD and the admission configuration of a namespace. */
export async function untilActive(plane: ControlPlane, namespace: Namespace): Promise<void> {
  await vi.waitFor(
    async () => {
      // A watch cannot start before its version's cache did, and a server may start each cache on first use.
      for (const version of versions) await plane.get(`${collection(version, namespace)}?resourceVersion=0`)
      if (namespace !== 'no-admission') await checkActive(plane, namespace)
    },
    { timeout: 30_000, interval: 200 },
  )
}
