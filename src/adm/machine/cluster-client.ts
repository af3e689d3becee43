/** Creates an API client from a kubeconfig on this host. */
import { silentLogger } from '../../base/logger.js'
import { realClock } from '../../base/real-clock.js'
import { realRandom } from '../../base/random.js'
import { QuorateError } from '../../base/errors.js'
import { warningLine } from '../../base/warning.js'
import type { Client, Transport } from '../../client/client.js'
import { accessTransport, userAgentOf } from '../../client/kubeconfig/connect.js'
import { type ClusterAccess, readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import { restClient } from '../../client/rest-client.js'
import type { NodeFiles } from './node-files.js'
import { transportWithRetries } from './retries.js'

export interface ClusterClientOptions {
  /** Overrides the server in the kubeconfig. */
  readonly server?: string
  /** How long to retry each request, such as "1m0s" (timeouts.kubernetesAPICall). */
  readonly timeout?: string | undefined
  /** Wraps the transport. --dry-run uses it. */
  around?(transport: Transport): Transport
}

/** Uses the first of these files that exists. Throws QuorateError KubeconfigMissing. */
export function clusterClient(files: NodeFiles, paths: readonly string[], options: ClusterClientOptions = {}): Client {
  const path = paths.find((each) => files.exists(each))
  if (path === undefined)
    throw new QuorateError('KubeconfigMissing', `cannot find a kubeconfig file at ${paths.join(' or ')}`, {
      remedy: 'Run this command on a control plane node, or specify a kubeconfig file with --kubeconfig.',
    })
  const access = readKubeconfig(files.locate(path), (file) => file)
  return accessClient(access, options)
}

/** Like `clusterClient`, for a kubeconfig that has been read. */
export function accessClient(access: ClusterAccess, { server = access.server, timeout, around }: ClusterClientOptions = {}): Client {
  const clock = realClock()
  const deps = { clock, random: realRandom(), logger: silentLogger, resolvePath: (file: string) => file }
  const transport = transportWithRetries(accessTransport({ ...access, server }, deps), {
    clock,
    timeout,
    warn: (message) => console.error(warningLine(message)),
  })
  return restClient(around ? around(transport) : transport, { userAgent: userAgentOf('quorate') })
}
