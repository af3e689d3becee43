import type { GroupVersionResource, KubeObject } from '../../api/object.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Endpoints } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { serviceNameLabel } from '../../api/well-known.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import { sameJson } from '../../api/same-json.js'
import { endpointSlicesOf, endpointsOf, type ServerAddress } from './server-endpoints.js'

const triesMax = 5

/** Updates the Endpoints and EndpointSlices of default/kubernetes, and deletes stale slices. */
export async function writeEndpoints(access: ServerAccess, servers: readonly ServerAddress[]): Promise<void> {
  const slices = endpointSlicesOf(servers)
  await Promise.all([
    ensure<Endpoints>(access, resources.endpoints, endpointsOf(servers)),
    ...slices.map((slice) => ensure<EndpointSlice>(access, resources.endpointSlices, slice)),
  ])
  const client = access.client.resource<EndpointSlice>(resources.endpointSlices)
  const names = new Set(slices.map((slice) => slice.metadata.name))
  const { items } = await client.list({ namespace: 'default', labelSelector: `${serviceNameLabel}=kubernetes` })
  for (const { metadata } of items) {
    const stale = /^kubernetes(-\d+-ipv[46])?$/.test(metadata.name ?? '') && !names.has(metadata.name)
    if (stale) await ignoreNotFound(client.delete('default', metadata.name ?? ''))
  }
}

/** Creates or updates the object. All servers write the same content, so losing a race is harmless. */
async function ensure<T extends KubeObject>(access: ServerAccess, resource: GroupVersionResource, wanted: T): Promise<void> {
  const client = access.client.resource<T>(resource)
  const { namespace = '', name = '' } = wanted.metadata
  for (let tries = 0; tries < triesMax; tries++) {
    try {
      const existing = await ignoreNotFound(client.get(namespace, name))
      if (!existing) {
        await client.create(wanted)
        return
      }
      const { metadata: _, apiVersion: __, kind: ___, ...fields } = wanted as T & Record<string, unknown>
      const next = {
        ...existing,
        ...fields,
        metadata: { ...existing.metadata, labels: { ...existing.metadata.labels, ...wanted.metadata.labels } },
      }
      if ((wanted as { subsets?: unknown }).subsets === undefined) delete (next as { subsets?: unknown }).subsets
      if (sameJson(next, existing)) return
      await client.update(next)
      return
    } catch (error) {
      if (!hasReason(error, 'Conflict') && !hasReason(error, 'AlreadyExists') && !hasReason(error, 'NotFound')) throw error
    }
  }
}
