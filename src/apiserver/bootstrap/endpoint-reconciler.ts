import type { Cancel, Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import type { Store } from '../../storage/store.js'
import type { ServerAccess } from '../access.js'
import { writeEndpoints } from './endpoint-writer.js'
import { formatServer, parseServer, type ServerAddress } from './server-endpoints.js'
import { retried, warning } from '../../base/warning.js'

export interface EndpointReconcilerOptions {
  readonly access: ServerAccess
  readonly store: Store
  readonly clock: Clock
  readonly logger: Logger
  readonly self: ServerAddress
  /** The time without a renewal after which a server counts as dead. Defaults to 15. */
  readonly ttlSeconds?: number
}

export interface EndpointReconciler {
  /**
   * Registers this server and keeps renewing its lease. Resolves after the first attempt even if it fails, because a full store can still
   * serve reads.
   */
  start(): Promise<void>
  /** Removes this server from the endpoints. With `crash`, it only stops renewing the lease. */
  stop(how?: { crash?: boolean }): Promise<void>
}

const prefix = '/registry/masterleases/'
const retryMs = 500

/**
 * Keeps every live API server in the endpoints of default/kubernetes. Each server renews a key with a store lease and rewrites the
 * endpoints when any key appears or expires, so any survivor removes a dead server.
 */
export function endpointReconciler(options: EndpointReconcilerOptions): EndpointReconciler {
  const { access, store, clock, logger, self } = options
  const ttlSeconds = options.ttlSeconds ?? 15
  const ownKey = prefix + formatServer(self)
  const ending = new AbortController()
  let cancel: Cancel = () => {}
  let running: Promise<void> = Promise.resolve()

  const renew = async () => {
    const lease = await store.grantLease(ttlSeconds)
    await store.commit({ key: ownKey, expect: 'any', value: new TextEncoder().encode('{}'), lease })
  }
  const publish = async () => {
    const { entries } = await store.range(prefix)
    const servers = entries.flatMap((entry) => parseServer(entry.key.slice(prefix.length)) ?? [])
    await writeEndpoints(access, servers)
  }
  const schedule = (afterMs: number) => {
    cancel = clock.timer(afterMs, () => {
      running = tick()
    })
  }
  const tick = async () => {
    let nextMs = clock.roughly((ttlSeconds * 1000 * 2) / 3)
    try {
      await renew()
      await publish()
    } catch (error) {
      logger.warn(warning('Failed to update the endpoints of the kubernetes Service', retried), { error: messageOf(error) })
      nextMs = retryMs
    }
    if (!ending.signal.aborted) schedule(nextMs)
  }
  /** Watches the keys of other servers, to react between ticks. */
  const follow = async () => {
    while (!ending.signal.aborted) {
      try {
        const from = (await store.revision()) + 1
        await publish()
        for await (const batch of store.watch(prefix, { from, signal: ending.signal })) {
          const elsewhere = batch.events.some(
            (event) => event.key !== ownKey && (event.type === 'delete' || event.createRevision === event.revision),
          )
          if (elsewhere) await publish()
        }
      } catch (error) {
        if (ending.signal.aborted) return
        logger.warn(warning('Failed to watch the API server leases', retried), { error: messageOf(error) })
      }
      await clock.sleep(retryMs, ending.signal).catch(() => undefined)
    }
  }
  let following: Promise<void> = Promise.resolve()
  return {
    async start() {
      running = tick()
      await running
      following = follow()
    },
    async stop(how) {
      ending.abort(new Error('stopped'))
      cancel()
      if (how?.crash) return
      try {
        await running
        await following
        await store.commit({ key: ownKey, expect: 'any' })
        await publish()
      } catch (error) {
        // The lease expires anyway, so an unavailable store must not block shutdown.
        logger.warn(
          warning('Failed to remove this API server from the endpoints of the kubernetes Service', {
            changesNoResult: 'the other servers remove the address when its lease expires',
          }),
          { error: messageOf(error) },
        )
      }
    },
  }
}
