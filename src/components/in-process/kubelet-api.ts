/** The kubelet API of in-process nodes. It listens on the loopback address, and accepts only a certificate that never leaves the process. */
import type { ServerAccess } from '../../apiserver/access.js'
import { kubeletConnector } from '../../apiserver/kubelet-connector/connector.js'
import type { Connector } from '../../apiserver/rest/dispatch.js'
import type { ComponentDeps } from '../../base/component.js'
import { Metrics } from '../../base/metrics.js'
import type { Dial } from '../../base/node/dialing-agent.js'
import type { Client } from '../../client/client.js'
import type { LocalPorts } from '../../client/hosted.js'
import { guardedDial, listFromCaches, type SimulatedNetwork, unguardedDial } from '../../component-base/local-ports/guarded-dial.js'
import type { Fleet } from '../../kubelet/fleet/fleet.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { validAtAnyTime } from '../../pki/validity.js'
import { serveKubelet } from '../kubelet/serving.js'

export interface KubeletApi {
  connector(access: ServerAccess): Connector
  close(): Promise<void>
}

/** The port that the API server uses for a node that reports none. */
const kubeletPort = 10_250
const host = '127.0.0.1'

export async function serveKubeletApi(
  { runtime, workers, keeper }: Fleet,
  localPorts: LocalPorts,
  deps: ComponentDeps & { readonly client: Client },
): Promise<KubeletApi> {
  const { clock, random, logger, client } = deps
  const ca = await createCa('kubelets', validAtAnyTime)
  const pair = await createLeaf(ca, { commonName: 'kube-apiserver-kubelet-client', usages: ['server', 'client'], ...validAtAnyTime })
  const serving = await serveKubelet({
    component: 'fleet',
    host,
    port: 0,
    ipAddresses: [],
    ...pair,
    clientCa: ca.cert,
    access: {
      anonymous: false,
      webhookAuthentication: false,
      authorizationMode: 'AlwaysAllow',
      authenticationTtlMs: 0,
      allowedTtlMs: 0,
      deniedTtlMs: 0,
    },
    client,
    deps: { clock, random, logger, resolvePath: (path) => path },
    runtime,
    workers,
    clock,
    nodes: () => keeper.records(),
    metrics: new Metrics(),
  })
  const dialOf = (access: ServerAccess): Dial => {
    // The addresses of simulated nodes and pods may belong to real hosts on the user's network, so they are never dialed.
    const network: SimulatedNetwork = { route: () => host, localPorts, list: listFromCaches(() => access) }
    const [toKubelets, toOthers] = [unguardedDial(network), guardedDial(network)]
    return (_host, port) => (port === kubeletPort ? toKubelets(host, serving.port) : toOthers(host, port))
  }
  const options = { random, clientPair: () => pair, preferredAddressTypes: ['InternalIP', 'Hostname'] }
  const connectors = new WeakMap<ServerAccess, Connector>()
  return {
    connector(access) {
      const connector = connectors.get(access) ?? kubeletConnector(access, { ...options, dial: dialOf(access) })
      connectors.set(access, connector)
      return connector
    },
    close: () => serving.close({ crash: true }),
  }
}
