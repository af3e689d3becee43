/** Minimal CRDs for the Gateway API. They have the real names but no schema, so a reader must expect any shape. */
import type { KubeObject } from '../../api/object.js'
import { ignoreNotFound } from '../../api/status.js'
import { resources } from '../../client/resources.js'
import type { DrillContext } from '../drill.js'
import { until } from '../checks.js'
import { lookUpGlobal } from '../lookup.js'
import { create } from '../objects.js'

export const gatewayGroup = 'gateway.networking.k8s.io'
const plurals = { Gateway: 'gateways', HTTPRoute: 'httproutes' }
const ownLabel = 'quorate.dev/drill'

export interface GatewaySpec {
  readonly gatewayClassName?: string
  readonly listeners?: readonly { readonly name?: string; readonly protocol?: string; readonly port?: number; readonly hostname?: string }[]
}

export interface HttpRouteSpec {
  readonly parentRefs?: readonly { readonly name?: string; readonly namespace?: string; readonly sectionName?: string }[]
  readonly hostnames?: readonly string[]
  readonly rules?: readonly {
    readonly matches?: readonly { readonly path?: { readonly type?: string; readonly value?: string } }[]
    readonly backendRefs?: readonly { readonly name?: string; readonly port?: number }[]
  }[]
}

/** Returns the items of a field that should be a list. */
export const itemsOf = <T>(list: readonly T[] | undefined): readonly T[] => (Array.isArray(list) ? list.filter(Boolean) : [])

/** Installs the CRDs that the cluster lacks. */
export async function installGatewayApi(context: DrillContext): Promise<void> {
  for (const [kind, plural] of Object.entries(plurals)) {
    const name = `${plural}.${gatewayGroup}`
    const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } }
    const definition = {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name, labels: { [ownLabel]: 'true' }, annotations: { 'api-approved.kubernetes.io': 'unapproved, for practice only' } },
      spec: {
        group: gatewayGroup,
        scope: 'Namespaced',
        names: { kind, plural },
        versions: [{ name: 'v1', served: true, storage: true, schema }],
      },
    }
    const read = () => lookUpGlobal(context, resources.customResourceDefinitions, name)
    if (!(await read())) await create(context, definition)
    await until(context, `establish the CRD ${name}`, async () =>
      Boolean((await read())?.status?.conditions?.some(({ type, status }) => type === 'Established' && status === 'True')),
    )
  }
}

/** Removes the CRDs that `installGatewayApi` created, and leaves a real installation alone. */
export async function removeGatewayApi(context: DrillContext): Promise<void> {
  const definitions = context.client.resource(resources.customResourceDefinitions)
  await definitions.deleteCollection({ labelSelector: ownLabel })
  await until(context, 'delete the Gateway API CRDs', async () => (await definitions.list({ labelSelector: ownLabel })).items.length === 0)
}

/** Returns the spec of a Gateway API object in the drill's namespace. */
export async function specOf<Spec>(
  { client, namespace }: DrillContext,
  kind: keyof typeof plurals,
  name: string,
): Promise<Spec | undefined> {
  const objects = client.resource<KubeObject & { readonly spec?: Spec }>({ group: gatewayGroup, version: 'v1', resource: plurals[kind] })
  return (await ignoreNotFound(objects.get(namespace, name)))?.spec
}
