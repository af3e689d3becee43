/**
 * Keeps one virtual IP on a control plane node whose API server can respond. As in VRRP (RFC 9568), a standby takes over from a holder that
 * shows no sign of life, and a holder yields when it receives a better node's announcement. The announcements are ARP requests.
 *
 * Two nodes can hold the address for a few seconds, and for as long as neither receives the other's ARP requests. That loses no data,
 * because etcd decides which writes succeed.
 */
import { messageOf } from '../../base/errors.js'
import { warning } from '../../base/warning.js'
import type { LinkAddress } from './address.js'
import { type HealthCheck, Probe } from './health.js'
import { Holder } from './holder.js'
import { HolderLease, type HolderLeaseOptions } from './lease.js'
import { type NewClientCheck, NewClientProbe } from './new-client.js'
import type { ElectionNode } from './node.js'
import { type LastTerm, Standby, type Takeover } from './standby.js'
import { type ElectionTimes, timesOf } from './times.js'

export interface VirtualIpOptions extends HolderLeaseOptions, ElectionTimes {
  readonly address: LinkAddress
  /** Checks this node's API server, the one at the virtual IP, and the best one of the other nodes. */
  readonly checks: Readonly<Record<'own' | 'holder' | 'peers', HealthCheck>>
  /** Connects as a new client to this node's API server, and to the one at the virtual IP. */
  readonly newClientChecks: Readonly<Record<'own' | 'holder', NewClientCheck>>
  /** Returns true while the cluster has only one API server. */
  readonly isAlone: () => boolean
}

export interface VirtualIp {
  /** Removes the address and releases the Lease. With `crash`, both are left to expire. */
  stop(how?: { crash?: boolean }): Promise<void>
}

export function holdVirtualIp(options: VirtualIpOptions): VirtualIp {
  const { clock, random, logger, address, checks, newClientChecks, isAlone } = options
  const stopping = new AbortController()
  const node: ElectionNode = {
    clock,
    random,
    logger,
    address,
    isAlone,
    lease: new HolderLease(options),
    own: new Probe(checks.own, clock),
    holder: new Probe(checks.holder, clock),
    peers: new Probe(checks.peers, clock),
    newClient: { own: new NewClientProbe(newClientChecks.own, clock), holder: new NewClientProbe(newClientChecks.holder, clock) },
    times: timesOf(options),
    signal: stopping.signal,
  }
  const running = alternateRoles(node)
  return {
    async stop({ crash = false } = {}) {
      stopping.abort(new Error('stopped'))
      if (crash) return
      await running
      await address.drop().catch((error: unknown) => {
        logger.error('Failed to remove the virtual IP, which will expire automatically', { error: messageOf(error) })
      })
      await node.lease.release(node.times)
    },
  }
}

async function alternateRoles(node: ElectionNode): Promise<void> {
  const { address, clock, logger, signal, times } = node
  let lastTerm: LastTerm = { hasSuccessor: false, wasOverruled: false }
  let hasFailed = false
  while (!signal.aborted)
    try {
      if (hasFailed) await address.findLink()
      hasFailed = false
      // Clients keep their connections if this process crashes and restarts before the address expires.
      const inherited = await address.isAssigned()
      const takeover: Takeover | undefined = inherited ? undefined : await new Standby(node, lastTerm).untilNeeded()
      if (takeover?.isForRejection)
        logger.warn(
          warning("The holder of the virtual IP rejects a new client that this node's API server accepts", {
            changesNoResult: 'this node takes over the virtual IP',
          }),
        )
      const sinceMs = clock.monotonic()
      const { reason, hasSuccessor } = await new Holder(node, takeover?.displaced).untilYielded({ inherited })
      lastTerm = { hasSuccessor, wasOverruled: takeover?.isForRejection === true && clock.monotonic() - sinceMs < times.trustMs }
      await address.drop()
      logger.info('Released the virtual IP', { reason })
    } catch (error) {
      if (signal.aborted) return
      hasFailed = true
      logger.error('Failed to update the virtual IP on this host', { error: messageOf(error) })
      // A node that cannot assign the address must leave the Lease alone for long enough that another node takes over.
      await clock.sleep(times.leaseDurationMs, signal).catch(() => undefined)
    }
}
