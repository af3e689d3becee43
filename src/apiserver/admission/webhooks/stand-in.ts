/** Stands in for the server of a copied webhook. It reproduces only whether the server is available, and never opens a connection. */
import type { Service } from '../../../api/types/core-v1.js'
import type { EndpointSlice } from '../../../api/types/discovery-v1.js'
import { serviceNameLabel } from '../../../api/well-known.js'
import { resources } from '../../../client/resources.js'
import type { ServerAccess } from '../../access.js'
import { readyEndpoints } from '../../kubelet-connector/proxy-targets.js'
import { urlOf, type WebhookAddress } from '../../webhooks/call-webhook.js'
import type { ReviewResponse } from './review.js'

/** Returns a response that admits the request unchanged. Throws if the call would not reach a ready pod. */
export async function callStandIn(address: WebhookAddress, access: ServerAccess): Promise<ReviewResponse> {
  const failure = await failureOf(address, access)
  if (failure) throw new Error(`Post ${JSON.stringify(urlOf(address))}: ${failure}`)
  return { allowed: true, warnings: [], auditAnnotations: {} }
}

/** Returns why a call fails: the Service or its port is missing, or it has no ready endpoint. */
export async function failureOf({ service }: Pick<WebhookAddress, 'service'>, access: ServerAccess): Promise<string | undefined> {
  if (!service) return undefined
  const { namespace, name, port = 443 } = service
  const services = access.lister<Service>(resources.services)
  const slices = access.lister<EndpointSlice>(resources.endpointSlices)
  await Promise.all([services.synced(), slices.synced()])
  const found = services.get(`${namespace}/${name}`)
  if (!found) return `service ${JSON.stringify(name)} not found`
  const { type, ports = [] } = found.spec ?? {}
  if (type === 'ExternalName') return undefined
  if (!ports.some((each) => each.port === port)) return `no service port ${port} found for service ${JSON.stringify(name)}`
  const own = slices.list(namespace).filter(({ metadata }) => metadata.labels?.[serviceNameLabel] === name)
  // Without any EndpointSlice, the state is unknown: a new selector has none yet, and a copy can lack those that others write.
  const isDown = own.length > 0 && readyEndpoints(own).every(({ endpoints }) => !endpoints?.length)
  return isDown ? `no endpoints available for service ${JSON.stringify(name)}` : undefined
}
