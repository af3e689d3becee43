/**
 * Watches the cluster's API servers, which publish their addresses in the EndpointSlices of the `kubernetes` Service. An empty list is
 * never reported, because it cannot be true while an API server is serving it.
 */
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import { serviceNameLabel } from '../../api/well-known.js'
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import { joinHostPort } from '../../base/host-port.js'
import type { Logger } from '../../base/logger.js'
import { retried, warning } from '../../base/warning.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { Backend } from '../balancer.js'

export interface FollowOptions {
  /** Called for each watch: the credentials may have been renewed. */
  connect(): Client
  readonly clock: Clock
  readonly logger: Logger
  readonly signal: AbortSignal
  onServers(servers: readonly Backend[]): void
  /** Called when the list or watch fails, before it is retried. */
  onFailure?(): void
}

const retryMs = 2_000
const watchSeconds = 300
const selection = { namespace: 'default', labelSelector: `${serviceNameLabel}=kubernetes` }

/** Follows until the signal is aborted; never rejects. */
export async function followApiServers(options: FollowOptions): Promise<void> {
  const { clock, logger, signal } = options
  while (!signal.aborted) {
    try {
      await watchOnce(options)
    } catch (error) {
      if (signal.aborted) return
      logger.warn(warning('Failed to watch the list of API servers', retried), { error: messageOf(error) })
      options.onFailure?.()
      await clock.sleep(retryMs, signal).catch(() => undefined)
    }
  }
}

async function watchOnce({ connect, signal, onServers }: FollowOptions): Promise<void> {
  const client = connect()
  try {
    const slices = client.resource<EndpointSlice>(resources.endpointSlices)
    const { items, resourceVersion } = await slices.list({ ...selection, signal })
    const known = new Map(items.map((slice) => [slice.metadata.name, slice]))
    let lastReported = ''
    const reportServers = () => {
      const servers = serversOf(known.values())
      const text = JSON.stringify(servers)
      if (servers.length === 0 || text === lastReported) return
      lastReported = text
      onServers(servers)
    }
    reportServers()
    for await (const { type, object } of slices.watch({ ...selection, resourceVersion, timeoutSeconds: watchSeconds, signal })) {
      if (type === 'DELETED') known.delete(object.metadata.name)
      else known.set(object.metadata.name, object)
      reportServers()
    }
  } finally {
    await client.close()
  }
}

/** Returns the ready API servers, sorted by address. */
export function serversOf(slices: Iterable<EndpointSlice>): Backend[] {
  const servers = [...slices].flatMap(({ endpoints, ports }) => {
    const port = ports?.find(({ name }) => name === 'https')?.port
    const ready = (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false)
    return port ? ready.flatMap(({ addresses }) => addresses.map((host) => ({ name: joinHostPort(host, port), host, port }))) : []
  })
  return servers.toSorted((a, b) => (a.name < b.name ? -1 : 1))
}
