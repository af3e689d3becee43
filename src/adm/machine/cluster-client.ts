/** Creates an API client from a kubeconfig on this host. */
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import { silentLogger } from '../../base/logger.js'
import { realClock } from '../../base/real-clock.js'
import { realRandom } from '../../base/random.js'
import { QuorateError } from '../../base/errors.js'
import { scaled } from '../../base/timeout-scale.js'
import { type Client, ConnectionError, NotSent, type Transport } from '../../client/client.js'
import { connectAccess } from '../../client/kubeconfig/connect.js'
import { type ClusterAccess, readKubeconfig } from '../../client/kubeconfig/read-kubeconfig.js'
import type { NodeFiles } from './node-files.js'

const triesMax = 5
const pauseMs = 200

export interface ClusterClientOptions {
  /** Overrides the server in the kubeconfig. */
  readonly server?: string
  /**
   * How long to retry while the server is unreachable, such as "1m0s" (timeouts.kubernetesAPICall). Defaults to a few immediate retries.
   */
  readonly retryFor?: string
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
export function accessClient(access: ClusterAccess, { server, retryFor, around }: ClusterClientOptions = {}): Client {
  const clock = realClock()
  const deps = { clock, random: realRandom(), logger: silentLogger, resolvePath: (file: string) => file }
  return connectAccess(access, deps, {
    userAgent: 'quorate',
    observe(wire) {
      const retrying = transportWithRetries(wire, clock, retryFor)
      return around ? around(retrying) : retrying
    },
    ...(server ? { server } : {}),
  })
}

/**
 * Retries reads and unsent requests at the same endpoint, because a stopping API server drops its connections and a busy one is slow to
 * accept new ones. It retries a few times, and for at least the duration `retryFor`, such as "1m0s".
 */
export function transportWithRetries(transport: Transport, clock: Clock, retryFor = '0s'): Transport {
  return {
    async request(asked) {
      const deadline = clock.monotonic() + scaled(parseDurationMs(retryFor) ?? 0)
      for (let tries = 1; ; tries++)
        try {
          return await transport.request(asked)
        } catch (error) {
          const isHarmless = error instanceof NotSent || (error instanceof ConnectionError && asked.method === 'GET')
          const isPatient = clock.monotonic() < deadline
          if (!isHarmless || (tries > triesMax && !isPatient)) throw error
          if (isPatient) await clock.sleep(pauseMs, asked.signal)
        }
    },
    stream: (asked) => transport.stream(asked),
    close: () => transport.close(),
  }
}
