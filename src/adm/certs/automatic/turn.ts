/** Lets one node at a time renew, through a Lease. */
import { hasReason, ignoreNotFound } from '../../../api/status.js'
import type { Lease } from '../../../api/types/coordination-v1.js'
import type { Clock } from '../../../base/clock.js'
import { scaled } from '../../../base/timeout-scale.js'
import type { Client } from '../../../client/client.js'
import { heldSpec, holderOf, releasedSpec } from '../../../client/leader-election/lease-record.js'
import { resources } from '../../../client/resources.js'

const namespace = 'kube-system'
const name = 'quorate-certificate-renewal'
const leaseDurationMs = 600_000

/** Returns the options of a request. They are short, because a node that boots with expired certificates has no API to wait for. */
export const briefly = (): { readonly signal: AbortSignal } => ({ signal: AbortSignal.timeout(scaled(2_000)) })

export interface Turn {
  release(): Promise<void>
}

/** Returns undefined if it is another node's turn. Throws if the API fails. */
export async function takeTurn(client: Client, identity: string, clock: Clock): Promise<Turn | undefined> {
  const leases = client.resource<Lease>(resources.leases)
  const found = await ignoreNotFound(leases.get(namespace, name, briefly()))
  // A holder whose clock was far ahead must not block the others.
  const ageMs = Math.abs(clock.now() - Date.parse(found?.spec?.renewTime ?? ''))
  if (!['', identity].includes(holderOf(found)) && ageMs < leaseDurationMs) return undefined
  const spec = heldSpec({ identity, leaseDurationMs }, found?.spec, clock.now())
  try {
    const held = await (found
      ? leases.update({ ...found, spec }, briefly())
      : leases.create({ metadata: { namespace, name }, spec } as Lease, briefly()))
    return {
      async release() {
        // If this fails, the Lease expires.
        await leases.update({ ...held, spec: releasedSpec(held.spec, clock.now()) }, briefly()).catch(() => undefined)
      },
    }
  } catch (error) {
    if (hasReason(error, 'Conflict') || hasReason(error, 'AlreadyExists')) return undefined
    throw error
  }
}
