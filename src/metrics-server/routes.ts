/** Routes requests for the metrics.k8s.io API, and describes them for authorization. */
import { unknownPath } from '../api/status.js'
import type { FallbackApi } from '../apiserver/aggregation/fallback-api.js'
import { type ApiRequest, jsonHeaders, type Responder } from '../apiserver/handler.js'
import { answerMetrics, group, type MetricsRequest, metricsRequestOf, metricsResources, versions } from './api.js'
import type { UsageSource } from './usage.js'
import type { ServeOptions } from '../apiserver/component-server/serve.js'
import type { Client } from '../client/client.js'

export function metricsRoutes(store: UsageSource, client: Client): Pick<ServeOptions, 'attributesOf' | 'handle'> {
  return {
    attributesOf: metricsAttributes,
    handle: (request, responder) => serveMetrics(request, responder, client, async () => store),
  }
}

export const metricsAttributes: NonNullable<ServeOptions['attributesOf']> = ({ method, path }) => {
  const asked = metricsRequestOf(path)
  if (!asked || method !== 'GET') return undefined
  const resource = { ...asked, group, subresource: '' }
  return { verb: asked.name === '' ? 'list' : 'get', resource }
}

type UsageFor = (asked: MetricsRequest, labelSelector: string) => Promise<UsageSource>

/** Returns the API's versions for an API server that serves them itself. */
export function metricsApis(client: () => Client, usageFor: UsageFor): FallbackApi[] {
  const serve: FallbackApi['serve'] = async (request, responder) => {
    if (!(await serveMetrics(request, responder, client(), usageFor))) throw unknownPath()
  }
  return versions.map((version) => ({ group, version, resources: metricsResources, serve }))
}

/** Returns false if the request is not for this API. Throws StatusError. */
async function serveMetrics(
  { method, path, query }: Pick<ApiRequest, 'method' | 'path' | 'query'>,
  responder: Pick<Responder, 'respond'>,
  client: Client,
  usageFor: UsageFor,
): Promise<boolean> {
  const respond = (answer: object) => responder.respond(200, jsonHeaders, [Buffer.from(JSON.stringify(answer))])
  const groupVersion = versions.map((version) => `${group}/${version}`).find((each) => path.replace(/\/$/, '') === `/apis/${each}`)
  if (groupVersion) respond({ kind: 'APIResourceList', apiVersion: 'v1', groupVersion, resources: metricsResources })
  else {
    const asked = method === 'GET' ? metricsRequestOf(path) : undefined
    if (!asked) return false
    const labelSelector = query.get('labelSelector') ?? ''
    respond(await answerMetrics(await usageFor(asked, labelSelector), client, asked, labelSelector))
  }
  return true
}
