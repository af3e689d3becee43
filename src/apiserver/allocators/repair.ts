import type { Service } from '../../api/types/core-v1.js'
import type { IPAddress } from '../../api/types/networking-v1.js'
import { hasReason } from '../../api/status.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import { AddressUnavailable, type ClusterIpAllocator } from './cluster-ip.js'
import type { NodePortAllocator } from './node-port.js'
import { addressesOf, portsOf } from './service-allocator.js'
import { warning } from '../../base/warning.js'

export interface RepairDeps {
  readonly access: ServerAccess
  readonly addresses: ClusterIpAllocator
  readonly ports: NodePortAllocator
  readonly clock: Clock
  readonly logger: Logger
}

/** The time between repair passes. It is long enough for any write in progress to finish. */
export const repairIntervalMs = 180_000
/** An address younger than this may belong to a Service that is being written. */
const graceMs = 60_000

/**
 * Reconciles allocations with the existing Services. It releases allocations that a crash leaked and records missing ones. A port is
 * released only after two consecutive passes find it unused.
 */
export function allocationRepair(deps: RepairDeps): { pass(): Promise<void> } {
  let suspects: ReadonlySet<number> = new Set()
  return {
    async pass() {
      const { items } = await deps.access.client.resource<Service>(resources.services).list()
      suspects = await repairPorts(deps, items, suspects)
      await repairAddresses(deps, items)
    },
  }
}

/** Records the node ports that Services use and the bitmap lacks. It releases none. */
export async function recordNodePorts(deps: RepairDeps): Promise<void> {
  const { items } = await deps.access.client.resource<Service>(resources.services).list({ fieldSelector: 'spec.type!=ClusterIP' })
  if (items.length > 0) await repairPorts(deps, items, new Set())
}

async function repairPorts(
  { ports, logger }: RepairDeps,
  services: readonly Service[],
  suspects: ReadonlySet<number>,
): Promise<Set<number>> {
  const used = new Set(services.flatMap((service) => portsOf(service.spec)))
  const next = new Set<number>()
  const { freed, added } = await ports.repair((taken) => {
    const keep = new Set(used)
    next.clear()
    for (const port of taken) {
      if (used.has(port) || suspects.has(port)) continue
      next.add(port)
      keep.add(port)
    }
    return keep
  })
  if (freed.length > 0) logger.warn(warning('Released leaked node ports', { changesNoResult: 'the repair is complete' }), { ports: freed })
  if (added.length > 0)
    logger.warn(warning('Allocated node ports that were in use but not recorded', { changesNoResult: 'the repair is complete' }), {
      ports: added,
    })
  return next
}

async function repairAddresses({ access, addresses, clock, logger }: RepairDeps, services: readonly Service[]): Promise<void> {
  const client = access.client.resource<IPAddress>(resources.ipAddresses)
  const { items } = await client.list()
  const owners = new Map(services.flatMap((service) => addressesOf(service.spec).map((address) => [address, service] as const)))
  for (const { metadata, spec } of items) {
    const owner = owners.get(metadata.name ?? '')
    const fits = owner?.metadata.name === spec?.parentRef?.name && owner?.metadata.namespace === spec?.parentRef?.namespace
    const young = clock.now() - Date.parse(metadata.creationTimestamp ?? '') < graceMs
    if (spec?.parentRef?.resource !== 'services' || (owner && fits) || young) continue
    logger.warn(warning('Releasing a leaked cluster IP', { changesNoResult: 'no Service has the address' }), { address: metadata.name })
    await client.delete('', metadata.name ?? '', { preconditions: { uid: metadata.uid } }).catch((error: unknown) => {
      if (!hasReason(error, 'NotFound') && !hasReason(error, 'Conflict')) throw error
    })
  }
  const known = new Set(items.map(({ metadata }) => metadata.name))
  for (const [address, { metadata }] of owners) {
    if (known.has(address)) continue
    try {
      await addresses.take(address, { namespace: metadata.namespace ?? '', name: metadata.name ?? '' }, true)
      logger.warn(warning('Allocated a cluster IP that was in use but not recorded', { changesNoResult: 'the repair is complete' }), {
        address,
      })
    } catch (error) {
      if (!(error instanceof AddressUnavailable)) throw error
      logger.error('Failed to allocate a cluster IP that is in use but not recorded', { address, error: messageOf(error) })
    }
  }
}
