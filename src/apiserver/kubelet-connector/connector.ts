/**
 * Serves logs, exec, attach, port-forward and the proxy subresources of pods, Nodes and Services.
 *
 * For exec, attach and port-forward, the two connections are spliced, so the client negotiates the subprotocol (WebSocket
 * v5/v4.channel.k8s.io, or SPDY) directly with the kubelet. Other requests are proxied as plain HTTP.
 */
import type { Pod } from '../../api/types/core-v1.js'
import { badRequest, methodNotSupported } from '../../api/status.js'
import type { Random } from '../../base/random.js'
import type { ServerAccess } from '../access.js'
import { resources } from '../../client/resources.js'
import type { ConnectOptions } from '../rest/admit-connection.js'
import type { RestRequest } from '../rest/context.js'
import type { Connector } from '../rest/dispatch.js'
import { requestedContainer } from './container.js'
import type { ConnectorDeps } from './deps.js'
import { dialer, type DialOptions, type SentHeaders } from './dial.js'
import { exchange } from './exchange.js'
import { forwardedHeaders, upgradeHeaders } from './forwarded-headers.js'
import { kubeletEndpoint } from './kubelet-endpoint.js'
import { logQuery } from './log-options.js'
import { relinkBelow } from './page-links.js'
import { nodeTarget, podTarget, serviceTarget } from './proxy-targets.js'
import { splice } from './splice.js'

export interface KubeletConnectorOptions extends DialOptions {
  /** --kubelet-preferred-address-types */
  readonly preferredAddressTypes: readonly string[]
  readonly random: Random
}

export function kubeletConnector(access: ServerAccess, options: KubeletConnectorOptions): Connector {
  const deps: ConnectorDeps = {
    access,
    random: options.random,
    dialer: dialer(options),
    preferredAddressTypes: options.preferredAddressTypes,
  }
  const streams: Readonly<Record<string, (pod: Pod, admitted: ConnectOptions) => string>> = {
    exec: (pod, admitted) => execPath('exec', pod, admitted),
    attach: (pod, admitted) => execPath('attach', pod, admitted),
    portforward: portForwardPath,
  }
  return async (rest, admitted) => {
    const { info } = rest
    if (info.subresource === 'log') return serveLog(rest, deps)
    if (info.subresource === 'proxy') return serveProxy(rest, admitted, deps)
    const pathOf = streams[info.subresource]
    if (!pathOf) throw methodNotSupported(rest.served.info, info.verb)
    const pod = await deps.access.client.resource<Pod>(resources.pods).get(info.namespace, info.name)
    const path = pathOf(pod, admitted)
    if (!pod.spec?.nodeName) throw badRequest(`pod ${info.name} does not have a host assigned`)
    const endpoint = await kubeletEndpoint(deps, pod.spec.nodeName)
    const takeOver = rest.responder.takeOver
    if (!takeOver) throw badRequest('Upgrade request required')
    await splice(deps.dialer, endpoint, { path, headers: upgradeHeaders(rest.request), takeOver }, rest)
  }
}

async function serveLog(rest: RestRequest, deps: ConnectorDeps): Promise<void> {
  const { info, request, responder } = rest
  const query = logQuery(info.name, request.query)
  const pod = await deps.access.client.resource<Pod>(resources.pods).get(info.namespace, info.name)
  const container = requestedContainer(pod, request.query.get('container') ?? '')
  const node = pod.spec?.nodeName
  // An unscheduled pod has no logs.
  if (!node) return responder.respond(204, { 'cache-control': 'no-cache, private' }, [])
  const path = `/containerLogs/${info.namespace}/${info.name}/${container}${query}`
  const insecure = request.query.get('insecureSkipTLSVerifyBackend') === 'true'
  const endpoint = { ...(await kubeletEndpoint(deps, node)), ...(insecure ? { insecure } : {}) }
  // A simulated kubelet ends a followed log only for clients that do not reconnect.
  const agent = request.credentials.header('user-agent')
  const headers: SentHeaders = agent ? { 'user-agent': agent } : {}
  await exchange(deps.dialer, endpoint, { method: 'GET', path, headers, errorsAsStatus: true }, rest)
}

function execPath(kind: 'exec' | 'attach', pod: Pod, options: ConnectOptions): string {
  const container = requestedContainer(pod, options.container ?? '')
  const sent = new URLSearchParams()
  // The kubelet uses different parameter names.
  const flags = { input: options.stdin, output: options.stdout, error: options.stderr, tty: options.tty }
  for (const [name, isSet] of Object.entries(flags)) if (isSet) sent.append(name, '1')
  for (const word of options.command ?? []) sent.append('command', word)
  return `/${kind}/${pod.metadata.namespace}/${pod.metadata.name}/${container}?${sent.toString()}`
}

function portForwardPath({ metadata }: Pod, { ports = [] }: ConnectOptions): string {
  // With SPDY, including SPDY over WebSocket, each stream names its own port.
  const sent = new URLSearchParams(ports.length > 0 ? { port: ports.join(',') } : {})
  return `/portForward/${metadata.namespace}/${metadata.name}${sent.size > 0 ? `?${sent.toString()}` : ''}`
}

async function serveProxy(rest: RestRequest, options: ConnectOptions, deps: ConnectorDeps): Promise<void> {
  const { info, request, responder } = rest
  const targets = { nodes: nodeTarget, pods: podTarget, services: serviceTarget } as const
  const targetOf = targets[info.resource as keyof typeof targets]
  if (!targetOf) throw methodNotSupported(rest.served.info, info.verb)
  const endpoint = await targetOf(deps, info.namespace, info.name)
  const query = request.query.toString()
  // Relative links of a page need a path that ends in "/".
  const isBare = !options.path && !request.path.endsWith('/')
  if (isBare && !responder.takeOver && (request.method === 'GET' || request.method === 'HEAD'))
    return responder.respond(301, { location: `${request.path}/${query ? `?${query}` : ''}` }, [])
  const path = `/${(options.path ?? '').replace(/^\//, '').split('/').map(encodeURIComponent).join('/')}${query ? `?${query}` : ''}`
  const { takeOver } = responder
  if (takeOver) return splice(deps.dialer, endpoint, { path, headers: upgradeHeaders(request), takeOver }, rest)
  const prefix = request.path.slice(0, request.path.length - info.rest.length).replace(/\/$/, '')
  const headers = { ...forwardedHeaders(request), 'x-forwarded-uri': encodeURI(request.path) }
  const relink = relinkBelow(prefix, [deps.dialer.authority(endpoint), endpoint.host])
  await exchange(deps.dialer, endpoint, { method: request.method, path, headers, errorsAsStatus: false, relink }, rest)
}
