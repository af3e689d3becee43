import type { Lease } from '../../api/types/coordination-v1.js'
import { hasReason } from '../../api/status.js'
import { hostnameLabel } from '../../api/well-known.js'
import { type Cancel, type Clock, microTimestamp } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import type { PostStartHook } from './post-start-hook.js'
import { retried, warning } from '../../base/warning.js'

const renewMs = 10_000
const durationSeconds = 3600

export interface IdentityLeaseOptions {
  readonly access: ServerAccess
  readonly clock: Clock
  readonly logger: Logger
  /** This server's name in the cluster, the same after a restart ("apiserver-cp-1"). */
  readonly identity: string
  readonly hostname: string
}

/** Maintains this API server's identity Lease in kube-system (KEP-1965). */
export function identityLeaseHook({ access, clock, logger, identity, hostname }: IdentityLeaseOptions): PostStartHook {
  const client = access.client.resource<Lease>(resources.leases)
  let cancel: Cancel = () => {}
  let stopped = false

  const renew = async () => {
    const now = microTimestamp(clock.now())
    const spec = { holderIdentity: identity, leaseDurationSeconds: durationSeconds, renewTime: now }
    try {
      const existing = await client.get('kube-system', identity)
      await client.update({ ...existing, spec: { ...existing.spec, ...spec } })
    } catch (error) {
      if (hasReason(error, 'Conflict')) return
      if (!hasReason(error, 'NotFound')) throw error
      const labels = { 'apiserver.kubernetes.io/identity': 'kube-apiserver', [hostnameLabel]: hostname }
      await client.create({
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: { name: identity, namespace: 'kube-system', labels },
        spec: { ...spec, acquireTime: now },
      })
    }
  }
  const tick = async () => {
    try {
      await renew()
    } catch (error) {
      logger.warn(warning('Failed to renew the identity Lease of the API server', retried), { error: messageOf(error) })
    }
    if (!stopped)
      cancel = clock.timer(clock.roughly(renewMs), () => {
        void tick()
      })
  }
  return {
    name: 'start-kube-apiserver-identity-lease-controller',
    async start(signal) {
      signal.addEventListener('abort', () => {
        stopped = true
        cancel()
      })
      // If the namespace does not exist yet, the next tick retries.
      await tick()
    },
    async stop(how) {
      stopped = true
      cancel()
      if (how?.crash) return
      await client.delete('kube-system', identity).catch((error: unknown) => {
        if (!hasReason(error, 'NotFound'))
          logger.warn(warning('Failed to release the identity Lease of the API server', { changesNoResult: 'the Lease expires' }), {
            error: messageOf(error),
          })
      })
    },
  }
}
