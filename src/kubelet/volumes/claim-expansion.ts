import { quantityValue } from '../../api/quantity.js'
import type { PersistentVolumeClaim, Pod, Volume } from '../../api/types/core-v1.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { claimedVolume } from './claims.js'

const over: ReadonlySet<string> = new Set(['FileSystemResizePending', 'Resizing'])

/**
 * Performs the node's part of a PVC expansion. After the control plane has enlarged the PV, it expands the file system and updates the
 * PVC's status. It does nothing if the capacities already match.
 */
export async function expandClaimed(
  client: Client,
  { pod, volume, expand }: { readonly pod: Pod; readonly volume: Volume; expand(bytes: number): Promise<void> },
): Promise<void> {
  const claimed = await claimedVolume(client, pod, volume)
  const storage = claimed?.persistent.spec?.capacity?.storage
  const { metadata, status } = claimed?.claim ?? {}
  if (!storage || !metadata || quantityValue(storage) <= quantityValue(status?.capacity?.storage)) return
  await expand(quantityValue(storage))
  const conditions = (status?.conditions ?? []).filter(({ type }) => !over.has(type))
  const body = { status: { capacity: { storage }, allocatedResourceStatuses: { storage: null }, conditions } }
  const claims = client.resource<PersistentVolumeClaim>(resources.persistentVolumeClaims)
  await claims.patch(metadata.namespace ?? '', metadata.name ?? '', { type: 'merge', body }, { subresource: 'status' })
}
