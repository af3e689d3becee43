/** The resource metrics API inside the API server (--enable-resource-metrics). It needs no pod, and is as available as the API. */
import type { Node, Pod } from '../api/types/core-v1.js'
import type { FallbackApi } from '../apiserver/aggregation/fallback-api.js'
import type { Clock } from '../base/clock.js'
import type { Logger } from '../base/logger.js'
import { scaled } from '../base/timeout-scale.js'
import type { Client } from '../client/client.js'
import { resources } from '../client/resources.js'
import type { MetricsRequest } from './api.js'
import { OnDemandSampler } from './on-demand-sampler.js'
import { metricsApis } from './routes.js'
import { pageText, resourcePage } from './scraper.js'

export interface BuiltInMetricsOptions {
  readonly clock: Clock
  readonly logger: Logger
  /** Returns the API server's own client. */
  client(): Client
}

const timeoutMs = 5_000

export function builtInMetrics({ clock, logger, client }: BuiltInMetricsOptions): { apis: FallbackApi[]; stop(): void } {
  const read = async (node: string): Promise<string> =>
    pageText(await client().raw({ method: 'GET', path: `/api/v1/nodes/${node}/proxy${resourcePage}`, timeoutMs: scaled(timeoutMs) }))
  const sampler = new OnDemandSampler({ clock, logger, read })
  const apis = metricsApis(client, async (asked, selector) => sampler.usageOf(await nodesOf(client(), asked, selector)))
  return { apis, stop: () => sampler.stop() }
}

/** Returns the nodes that a request needs samples of. */
async function nodesOf(client: Client, { resource, namespace, name }: MetricsRequest, labelSelector: string): Promise<string[]> {
  if (resource === 'nodes') {
    const { items } = await client.resource<Node>(resources.nodes, { metadataOnly: true }).list({ labelSelector })
    return items.flatMap(({ metadata }) => metadata.name ?? []).filter((each) => name === '' || each === name)
  }
  const { items } = await client.resource<Pod>(resources.pods).list({ labelSelector, ...(namespace === '' ? {} : { namespace }) })
  return [...new Set(items.flatMap(({ metadata, spec }) => (name === '' || metadata.name === name ? spec?.nodeName || [] : [])))]
}
