/** Builds and reads the objects of the Gateway API. */
import type { GroupVersionResource, KubeObject } from '../../../api/object.js'
import { ignoreNotFound } from '../../../api/status.js'
import type { DrillContext } from '../../drill.js'
import { gatewayGroup } from './schema-parts.js'

export const plurals = { GatewayClass: 'gatewayclasses', Gateway: 'gateways', HTTPRoute: 'httproutes' }
export type Kind = keyof typeof plurals
type WithSpec<Spec> = KubeObject & { readonly spec: Spec }

export const resourceOf = (kind: Kind): GroupVersionResource => ({ group: gatewayGroup, version: 'v1', resource: plurals[kind] })

export function gatewayObject(kind: Kind, name: string, spec: object): WithSpec<object> {
  return { apiVersion: `${gatewayGroup}/v1`, kind, metadata: { name }, spec }
}

/** Returns the objects in the drill's namespace, with their defaults. The oldest comes first, because it wins a tie between routes. */
export async function readObjects<Spec>({ client, namespace }: DrillContext, kind: Kind): Promise<readonly WithSpec<Spec>[]> {
  const found = await ignoreNotFound(client.resource<WithSpec<Spec>>(resourceOf(kind)).list({ namespace }))
  const createdAtMs = ({ metadata }: KubeObject): number => Date.parse(metadata.creationTimestamp ?? '')
  return (found?.items ?? []).toSorted((a, b) => createdAtMs(a) - createdAtMs(b))
}
