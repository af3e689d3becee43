/** Obtains the binaries for `quorate envtest --distribution upstream`, and returns the commands that its executables run. */
import { QuorateError } from '../../../base/errors.js'
import type { LocalContext } from '../../context.js'
import type { EnvtestCommands } from '../../home/envtest-assets.js'
import { binariesFor, binaryPath, findBinary } from '../binaries.js'
import { type ObtainOptions, obtainRelease, type ReleaseRequest, resolveRelease } from '../obtain.js'
import type { UpstreamBinary } from '../release.js'
import type { ControlPlaneConfig } from './control-plane.js'

/** The hidden command that runs the API server and the other components. */
export const controlPlaneCommand = 'envtest-control-plane'

const ownControllers = new Set(['coredns-spread-controller', 'load-balancer-address-controller', 'simulated-csi-controller'])

export async function upstreamCommands(
  context: LocalContext,
  request: ReleaseRequest,
  { controllers: named = [], nodes = 0 }: { readonly controllers?: readonly string[]; readonly nodes?: number },
  options: ObtainOptions,
): Promise<EnvtestCommands> {
  const own = named.find((word) => ownControllers.has(word.replace(/^-/, '')))
  if (own)
    throw new QuorateError('BadUsage', `--controllers: upstream's controller manager has no controller named "${own}"`, {
      remedy: 'Omit this name, or use --distribution quorate.',
    })
  // Only this controller removes the taint with which a new node starts.
  const controllers = [...named, ...(nodes > 0 ? ['node-lifecycle-controller'] : [])]
  const binaries: UpstreamBinary[] = [...binariesFor.envtest]
  if (controllers.length > 0) binaries.push('kube-controller-manager')
  if (nodes > 0) binaries.push('kube-scheduler')
  const release = await resolveRelease(context, request, binaries, options)
  await obtainRelease(context, release, binaries, options)
  const pathOf = (binary: UpstreamBinary): string => binaryPath(context, release, binary)
  const config: ControlPlaneConfig = {
    version: release.version,
    apiServer: pathOf('kube-apiserver'),
    controllerManager: controllers.length > 0 ? pathOf('kube-controller-manager') : undefined,
    scheduler: nodes > 0 ? pathOf('kube-scheduler') : undefined,
    controllers,
    nodes,
  }
  return {
    apiServer: [context.launcher.node, context.launcher.entry, controlPlaneCommand, JSON.stringify(config), '--'],
    etcd: [pathOf('etcd')],
    kubectl: findBinary(context, release, 'kubectl'),
  }
}
