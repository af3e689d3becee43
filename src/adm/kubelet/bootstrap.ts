/** Performs the TLS bootstrap on behalf of a kubelet that will reach the API through a load balancer that it has yet to start. */
import type { Clock } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import { silentLogger } from '../../base/logger.js'
import { realRandom } from '../../base/random.js'
import { scaled } from '../../base/timeout-scale.js'
import { bootstrapKubelet } from '../../kubelet/certificates/bootstrap.js'
import type { JoinConfiguration } from '../config/types.js'
import type { NodeFiles } from '../machine/node-files.js'
import { bootstrapKubeconfigPath, kubeletCertificateDirectory, kubeletKubeconfigPath } from '../service/kubelet-service.js'

interface ForKubelet {
  readonly files: NodeFiles
  readonly clock: Clock
  readonly join: JoinConfiguration
  /** The server to write into the kubelet's kubeconfig. */
  readonly server: string
}

export async function bootstrapForKubelet({ files, clock, join, server }: ForKubelet): Promise<void> {
  const paths = { kubeconfig: kubeletKubeconfigPath, bootstrapKubeconfig: bootstrapKubeconfigPath, certDir: kubeletCertificateDirectory }
  const deps = { clock, random: realRandom(), logger: silentLogger, resolvePath: (path: string) => files.locate(path) }
  const signal = AbortSignal.timeout(scaled(parseDurationMs(join.timeouts.tlsBootstrap) ?? 0))
  await bootstrapKubelet({ ...paths, nodeName: join.nodeRegistration.name, server }, deps, signal)
}
