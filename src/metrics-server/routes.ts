/** Routes requests for the metrics.k8s.io API, and describes them for authorization. */
import { jsonHeaders } from '../apiserver/handler.js'
import { answerMetrics, groupVersion, metricsRequestOf, resourceList } from './api.js'
import type { UsageStore } from './usage.js'
import type { ServeOptions } from '../apiserver/component-server/serve.js'
import type { Client } from '../client/client.js'

export function metricsRoutes(store: UsageStore, client: Client): Pick<ServeOptions, 'attributesOf' | 'handle'> {
  return {
    attributesOf({ method, path }) {
      const asked = metricsRequestOf(path)
      if (!asked || method !== 'GET') return undefined
      const resource = { ...asked, group: 'metrics.k8s.io', version: 'v1beta1', subresource: '' }
      return { verb: asked.name === '' ? 'list' : 'get', resource }
    },
    async handle(request, responder) {
      const respond = (answer: object) => responder.respond(200, jsonHeaders, [Buffer.from(JSON.stringify(answer))])
      if (request.path === `/apis/${groupVersion}`) respond(resourceList)
      else {
        const asked = request.method === 'GET' ? metricsRequestOf(request.path) : undefined
        if (!asked) return false
        respond(await answerMetrics(store, client, asked, request.query.get('labelSelector') ?? ''))
      }
      return true
    },
  }
}
