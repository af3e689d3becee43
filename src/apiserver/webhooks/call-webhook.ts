/** Calls an admission or conversion webhook at its URL or Service. */
import type { Clock } from '../../base/clock.js'
import { withoutBrackets } from '../../base/host-port.js'
import type { Random } from '../../base/random.js'
import type { ServerAccess } from '../access.js'
import { messageOf } from '../../base/errors.js'
import { type WebhookCall, type WebhookCaller, WebhookStatusError } from '../admission/webhooks/caller.js'
import { serviceAddress } from '../kubelet-connector/service-address.js'
import { lacksCa, type SimulatedBackends } from '../simulated-backends.js'

export interface WebhookDeps {
  readonly access: ServerAccess
  readonly clock: Clock
  readonly random: Random
  readonly call: WebhookCaller
  readonly simulated?: SimulatedBackends
}

/** A permissive API server continues without this webhook, because its pod is simulated. The message says why. */
export class SkippedWebhook extends Error {
  override readonly name = 'SkippedWebhook'
}

/** The clientConfig of a webhook configuration or CRD. */
export interface WebhookAddress {
  readonly url?: string
  readonly service?: { readonly name: string; readonly namespace: string; readonly port?: number; readonly path?: string }
  /** The query string, which passes the timeout to the webhook. */
  readonly query?: string
  /** PEM in base64. */
  readonly caBundle?: string
}

/** Posts `body` and returns the response body. Throws on any failure, including a timeout. */
export async function callWebhook(address: WebhookAddress, body: string, timeoutSeconds: number, deps: WebhookDeps): Promise<string> {
  const limit = new AbortController()
  const cancel = deps.clock.timer(timeoutSeconds * 1000, () => limit.abort(new Error('context deadline exceeded')))
  let target: Omit<WebhookCall, 'body'> | undefined
  try {
    target = await targetOf(address, deps)
    return await deps.call({ ...target, body }, limit.signal)
  } catch (error) {
    if (error instanceof WebhookStatusError) throw error
    const why = messageOf(limit.signal.aborted ? limit.signal.reason : error)
    const service = address.service && { port: 443, ...address.service }
    const explained =
      service && (await deps.simulated?.explain({ service, endpoint: target, error: why, lacksCa: lacksCa(target?.authority) }))
    if (explained?.isSkipped) throw new SkippedWebhook(explained.text)
    throw new Error(`Post ${JSON.stringify(urlOf(address))}: ${why}${explained ? `. ${explained.text}` : ''}`)
  } finally {
    cancel()
  }
}

/** Returns the URL for error messages, which names the Service instead of the dialed endpoint. */
export function urlOf({ url, service, query }: WebhookAddress): string {
  const { name = '', namespace = '', port = 443, path } = service ?? {}
  const [, origin, ownPath] = /^([a-z]+:\/\/[^/]*)(.*)$/i.exec(url ?? `https://${name}.${namespace}.svc:${port}/${path ?? ''}`) ?? []
  return `${origin}${cleaned(ownPath)}${query ? `?${query}` : ''}`
}

/** Removes redundant slashes, as client-go does when it joins paths. */
const cleaned = (path = '') => `/${path.split('/').filter(Boolean).join('/')}`

async function targetOf({ url, service, caBundle, query }: WebhookAddress, deps: WebhookDeps): Promise<Omit<WebhookCall, 'body'>> {
  const search = query ? `?${query}` : ''
  const authority = caBundle ? { authority: atob(caBundle) } : {}
  if (url) {
    const { hostname, port, pathname } = new URL(url)
    return {
      host: withoutBrackets(hostname),
      port: port === '' ? 443 : Number(port),
      path: cleaned(pathname) + search,
      ...authority,
    }
  }
  if (!service) throw new Error('the webhook has neither a URL nor a service')
  const { name, namespace, port = 443, path } = service
  const { host, port: dialled } = await serviceAddress(deps, { namespace, name, port })
  return { host, port: dialled, path: cleaned(path) + search, serverName: `${name}.${namespace}.svc`, ...authority }
}
