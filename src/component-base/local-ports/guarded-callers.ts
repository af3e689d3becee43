/** Gives each caller in a simulated cluster's API server the dial function that fits it. See guarded-dial.ts. */
import type { ServerAccess } from '../../apiserver/access.js'
import type { WebhookCaller } from '../../apiserver/admission/webhooks/caller.js'
import type { RemoteApi } from '../../apiserver/aggregation/remote-apis.js'
import { type RemoteServerOptions, type RemoteServers, remoteServers } from '../../apiserver/aggregation/remote-server.js'
import type { DialOptions } from '../../apiserver/kubelet-connector/dial.js'
import { lacksCa } from '../../apiserver/simulated-backends.js'
import { webhookCaller } from '../../apiserver/webhooks/webhook-caller.js'
import { guardedDial, type SimulatedNetwork, verifiedDial } from './guarded-dial.js'

/** The two kinds of calls have separate callers, so that neither can reuse a connection of the other. */
export function guardedWebhookCaller(network: SimulatedNetwork): WebhookCaller {
  const verified = webhookCaller(undefined, verifiedDial(network))
  const unverified = webhookCaller(undefined, guardedDial(network))
  return (call, signal) => (call.insecure || lacksCa(call.authority) ? unverified : verified)(call, signal)
}

export function guardedRemoteServers(access: ServerAccess, options: RemoteServerOptions, network: SimulatedNetwork): RemoteServers {
  const verified = remoteServers(access, { ...options, dial: verifiedDial(network) })
  const unverified = remoteServers(access, { ...options, dial: guardedDial(network) })
  const serversOf = (api: RemoteApi): RemoteServers => (api.insecure || lacksCa(api.authority) ? unverified : verified)
  return {
    proxy: (api, call) => serversOf(api).proxy(api, call),
    read: (api, path, timeoutMs) => serversOf(api).read(api, path, timeoutMs),
  }
}

/** Returns the options for kubelets and proxies. Their hosts are mapped early, so that all nodes of a fleet share its connections. */
export function guardedConnectorOptions(network: SimulatedNetwork): Pick<DialOptions, 'route' | 'dial'> {
  const { route, localPorts } = network
  return { route: (host) => (host === localPorts.processNode ? host : route(host)), dial: guardedDial(network) }
}
