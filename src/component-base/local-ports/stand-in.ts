/**
 * Recognizes a stand-in: a server on this machine that a developer runs in place of a simulated pod, and that proves it with a certificate
 * from the caBundle of a webhook or an APIService. This only identifies the server. Its callers still verify it by their own rules.
 */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import type { Socket } from 'node:net'
import { connect, type DetailedPeerCertificate } from 'node:tls'
import type { KubeObject, TypedResource } from '../../api/object.js'
import { serviceNameLabel } from '../../api/well-known.js'
import { scaled } from '../../base/timeout-scale.js'
import { resources } from '../../client/resources.js'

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
    const cas = certificatesIn(atob(caBundle))
    if (cas.length > 0 && isIssuedFor(name, await presentedChain(await open(), name), cas)) return true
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

/** Like Go, it skips a block that is not a valid certificate. */
function certificatesIn(pem: string): X509Certificate[] {
  return (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).flatMap((block) => {
    try {
      return new X509Certificate(block)
    } catch {
      return []
    }
  })
}

/** Returns the server's certificate and then its issuers, or nothing if the handshake fails. Closes the socket. */
async function presentedChain(socket: Socket, servername: string): Promise<X509Certificate[]> {
  const tls = connect({ socket, servername, rejectUnauthorized: false }).on('error', () => undefined)
  try {
    await once(tls, 'secureConnect', { signal: AbortSignal.timeout(scaled(handshakeTimeoutMs)) })
    // A self-signed certificate is its own issuer.
    const chain = new Set<DetailedPeerCertificate>()
    for (let next = tls.getPeerCertificate(true); next && !chain.has(next); next = next.issuerCertificate) chain.add(next)
    return [...chain].map(({ raw }) => new X509Certificate(raw))
  } catch {
    return []
  } finally {
    tls.destroy()
  }
}

function isIssuedFor(name: string, chain: readonly X509Certificate[], cas: readonly X509Certificate[]): boolean {
  if (!chain[0]?.checkHost(name, { subject: 'never' })) return false
  for (const [at, certificate] of chain.entries()) {
    if (cas.some((ca) => ca.raw.equals(certificate.raw) || certificate.verify(ca.publicKey))) return true
    const issuer = chain[at + 1]
    if (!issuer?.ca || !certificate.verify(issuer.publicKey)) break
  }
  return false
}
