import { hasReason } from '../../api/status.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { type Clock, dateOf } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { resources } from '../../client/resources.js'
import type { ServerAccess } from '../access.js'
import type { PostStartHook } from './post-start-hook.js'
import { retried, warning } from '../../base/warning.js'

const namespace = 'kube-system'
const name = 'kube-apiserver-legacy-service-account-token-tracking'
/** Limits how often the ConfigMap is recreated, because an API server that does not track tokens deletes it. */
const createEveryMs = 30 * 60_000

export interface LegacyTokenTrackingOptions {
  readonly access: ServerAccess
  readonly clock: Clock
  readonly logger: Logger
}

/** Records the date on which the tracking of legacy tokens began (KEP-2799). Usage before that date is unknown. */
export function legacyTokenTracking({ access, clock, logger }: LegacyTokenTrackingOptions): PostStartHook {
  const client = access.client.resource<ConfigMap>(resources.configMaps)
  let createdMs = Number.NEGATIVE_INFINITY
  let end = () => undefined as unknown
  const keep = async (found: ConfigMap | undefined) => {
    const data = { since: dateOf(clock.now()) }
    try {
      if (!found) {
        if (clock.now() - createdMs < createEveryMs) return
        createdMs = clock.now()
        await client.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace }, data })
      } else if (!/^\d{4}-\d\d-\d\d$/.test(found.data?.['since'] ?? '')) await client.update({ ...found, data: { ...found.data, ...data } })
    } catch (error) {
      if (hasReason(error, 'AlreadyExists') || hasReason(error, 'NotFound') || hasReason(error, 'Conflict')) return
      createdMs = Number.NEGATIVE_INFINITY
      logger.warn(warning('Failed to write the ConfigMap for legacy token tracking', retried), { error: messageOf(error) })
    }
  }
  return {
    name: 'start-legacy-token-tracking-controller',
    async start() {
      // Open the lister only now, so that a watch from an earlier revision gets 410 Expired.
      const lister = access.lister<ConfigMap>(resources.configMaps)
      await lister.synced()
      end = lister.onChange((key, found) => {
        if (key === `${namespace}/${name}`) void keep(found)
      })
      await keep(lister.get(`${namespace}/${name}`))
    },
    stop: () => {
      end()
      return Promise.resolve()
    },
  }
}
