/** Connects the kubernetes plugin to the API server. */
import { QuorateError } from '../base/errors.js'
import { joinHostPort } from '../base/host-port.js'
import { restClient } from '../client/rest-client.js'
import { retryingTransport } from '../client/retrying-transport.js'
import type { Client } from '../client/client.js'
import type { ClusterAccessOptions } from './plugin.js'
import type { HostedDeps } from '../client/hosted.js'
import { accessTransport, connectKubeconfig, userAgentOf } from '../client/kubeconfig/connect.js'
import { readText } from './corefile/files.js'

const name = 'coredns'
const serviceAccount = '/var/run/secrets/kubernetes.io/serviceaccount'

/** Uses the plugin's kubeconfig or endpoint option, and otherwise the pod's ServiceAccount. */
export function clusterClient(access: ClusterAccessOptions, deps: HostedDeps): Client {
  if (access.kubeconfig !== undefined) return connectKubeconfig(access.kubeconfig, deps, { userAgent: name, context: access.context })
  const to = access.endpoint === undefined ? inCluster(deps) : { server: endpointUrl(access.endpoint), ...certificates(access, deps) }
  const transport = accessTransport({ insecureSkipVerify: false, headers: {}, ...to }, deps)
  return restClient(retryingTransport(transport, { clock: deps.clock }), { userAgent: userAgentOf(name) })
}

function endpointUrl(endpoint: string): string {
  const server = endpoint.includes('://') ? endpoint : `https://${endpoint}`
  if (!server.startsWith('https://'))
    throw new QuorateError('BadEndpoint', `invalid endpoint ${endpoint} in the kubernetes plugin: the scheme must be https`)
  return server.replace(/\/$/, '')
}

function certificates({ tls }: ClusterAccessOptions, { resolvePath }: HostedDeps) {
  const read = (path: string) => readText(resolvePath(path), path)
  return tls ? { cert: read(tls.cert), key: read(tls.key), ca: read(tls.ca) } : {}
}

function inCluster({ resolvePath, env = process.env }: HostedDeps) {
  const [host, port] = [env.KUBERNETES_SERVICE_HOST, env.KUBERNETES_SERVICE_PORT]
  if (!host || !port)
    throw new QuorateError(
      'NotInCluster',
      'unable to load in-cluster configuration, KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT must be defined',
      { remedy: "Outside a pod, set the kubeconfig option in the Corefile's kubernetes block." },
    )
  const ca = `${serviceAccount}/ca.crt`
  return {
    server: `https://${joinHostPort(host, port)}`,
    ca: readText(resolvePath(ca), ca),
    tokenFile: resolvePath(`${serviceAccount}/token`),
  }
}
