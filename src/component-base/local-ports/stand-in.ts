/**
 * Recognizes a stand-in: a server on this machine that a developer runs in place of a simulated pod, and that proves it with a certificate
 * from the caBundle of a webhook or an APIService.
 */
import { once } from 'node:events'
import type { Socket } from 'node:net'
import type { KubeObject, TypedResource } from '../../api/object.js'
import { serviceNameLabel } from '../../api/well-known.js'
import { scaled } from '../../base/timeout-scale.js'
import { resources } from '../../client/resources.js'
import { readBundle } from '../../pki/verify/certificate.js'
import { connectVerified, type ExpectedServer } from '../../pki/verify/verified-tls.js'

/** Returns all objects of a resource. */
export type ListAll = <T extends KubeObject>(resource: TypedResource<T>) => Promise<readonly T[]>

interface ClientConfig {
  readonly service?: { readonly namespace?: string; readonly name?: string; readonly port?: number }
  /** PEM in base64. */
  readonly caBundle?: string
}

const handshakeTimeoutMs = 3_000

/**
 * Returns whether a stand-in listens on a port. Unless a Service with a caBundle leads to that port, it does not call `open`. Rejects with
 * the error of `open`. The server gets only a TLS handshake, without a client certificate.
 */
export async function hasStandIn(port: number, list: ListAll, open: () => Promise<Socket>): Promise<boolean> {
  const leadsToPort = await servicesLeadingTo(port, list)
  const checked = new Set<string>()
  for await (const { service, caBundle } of clientConfigs(list)) {
    if (!service || !caBundle || !leadsToPort(service)) continue
    const name = `${service.name}.${service.namespace}.svc`
    // A configuration often has many webhooks with the same server.
    if (checked.has(`${name} ${caBundle}`)) continue
    checked.add(`${name} ${caBundle}`)
    const pem = atob(caBundle)
    if (readBundle(pem).length > 0 && (await isVerified(await open(), { name, caBundle: pem }))) return true
  }
  return false
}

async function servicesLeadingTo(port: number, list: ListAll): Promise<(service: NonNullable<ClientConfig['service']>) => boolean> {
  const [services, slices] = await Promise.all([list(resources.services), list(resources.endpointSlices)])
  const external = services.filter(({ spec }) => spec?.type === 'ExternalName')
  const withPort = slices.filter(({ ports }) => ports?.some((each) => each.port === port))
  return ({ namespace, name, port: called = 443 }) =>
    (called === port && external.some(({ metadata }) => metadata.namespace === namespace && metadata.name === name)) ||
    withPort.some(({ metadata }) => metadata.namespace === namespace && metadata.labels?.[serviceNameLabel] === name)
}

/** CRDs come last, because their list is large and is rarely needed. */
async function* clientConfigs(list: ListAll): AsyncIterable<ClientConfig> {
  for (const { webhooks = [] } of await list(resources.validatingWebhookConfigurations)) yield* webhooks.map((each) => each.clientConfig)
  for (const { webhooks = [] } of await list(resources.mutatingWebhookConfigurations)) yield* webhooks.map((each) => each.clientConfig)
  for (const { spec } of await list(resources.apiServices)) yield spec ?? {}
  for (const { spec } of await list(resources.customResourceDefinitions)) yield spec.conversion?.webhook?.clientConfig ?? {}
}

/** Returns whether the server's certificate is valid for the name under the bundle. Closes the socket. */
async function isVerified(socket: Socket, server: ExpectedServer): Promise<boolean> {
  const tls = connectVerified({ socket, server }).on('error', () => undefined)
  try {
    await once(tls, 'secureConnect', { signal: AbortSignal.timeout(scaled(handshakeTimeoutMs)) })
    return !tls.destroyed
  } catch {
    return false
  } finally {
    tls.destroy()
  }
}
