/** The garbage collector's writes. Each uses the UID and resourceVersion as preconditions. */
import type { KubeObject } from '../../api/object.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Client } from '../../client/client.js'
import { canonical } from '../common/pod-template.js'
import type { DiscoveredResource } from '../../client/served-resources.js'

const triesMax = 5

/** The resource, name and UID of an object. */
export interface Located {
  readonly resource: DiscoveredResource
  readonly namespace: string
  readonly name: string
  readonly uid: string
}

/** Reads the object's metadata from the API server. Returns undefined if it does not exist or has another UID. */
export async function readLive(client: Client, { resource, namespace, name, uid }: Located): Promise<KubeObject | undefined> {
  const object = await ignoreNotFound(client.resource(resource, { metadataOnly: true }).get(namespace, name))
  return object?.metadata.uid === uid ? object : undefined
}

/** Deletes the object. It retries a conflict only if the owner references still equal those of `known`. */
export async function deleteKnown(
  client: Client,
  at: Located,
  known: KubeObject,
  propagationPolicy: 'Orphan' | 'Foreground' | 'Background',
): Promise<void> {
  const owners = canonical(known.metadata.ownerReferences ?? [])
  let { resourceVersion } = known.metadata
  for (let tries = 1; ; tries++) {
    try {
      const preconditions = { uid: at.uid, ...(resourceVersion ? { resourceVersion } : {}) }
      return await client.resource(at.resource).delete(at.namespace, at.name, { preconditions, propagationPolicy })
    } catch (error) {
      if (hasReason(error, 'NotFound')) return
      if (!hasReason(error, 'Conflict') || tries >= triesMax) throw error
      const live = await readLive(client, at)
      if (!live) return
      if (canonical(live.metadata.ownerReferences ?? []) !== owners) throw error
      ;({ resourceVersion } = live.metadata)
    }
  }
}

/**
 * Applies the merge patch that `change` computes from the current object, and retries conflicts. `change` returns undefined to skip the
 * patch.
 */
export async function patchMetadata(
  client: Client,
  at: Located,
  known: KubeObject,
  change: (object: KubeObject) => Pick<KubeObject['metadata'], 'ownerReferences' | 'finalizers'> | undefined,
): Promise<void> {
  let current: KubeObject | undefined = known
  for (let tries = 1; current; tries++) {
    const metadata = change(current)
    if (!metadata) return
    const { resourceVersion } = current.metadata
    const body = { metadata: { ...withoutEmpty(metadata), uid: at.uid, ...(resourceVersion ? { resourceVersion } : {}) } }
    try {
      await client.resource(at.resource, { metadataOnly: true }).patch(at.namespace, at.name, { type: 'merge', body })
      return
    } catch (error) {
      if (hasReason(error, 'NotFound')) return
      if (!hasReason(error, 'Conflict') || tries >= triesMax) throw error
      current = await readLive(client, at)
    }
  }
}

/** Replaces empty lists with null, which removes the field in a merge patch. */
function withoutEmpty(metadata: object): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(metadata).map(([member, list]) => [member, Array.isArray(list) && list.length === 0 ? null : list]),
  )
}
