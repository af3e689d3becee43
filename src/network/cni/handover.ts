/**
 * Moves a node's running pods between the built-in network and another one. Each network tracks only the addresses that it has assigned,
 * so a pod that stayed on the previous network could share its address with a new pod. Stopping its sandbox makes the kubelet create a
 * new one, on the current network.
 */
import type { Clock } from '../../base/clock.js'
import { messageOf } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { warning } from '../../base/warning.js'
import type { ConfDir } from './conf-dir.js'
import { closedConflist, closedConflistName, conflistName } from './conflist.js'
import type { CniConfig } from './other-network.js'

export interface Sandbox {
  readonly id: string
  /** The pod's namespace and name. */
  readonly pod: string
  /** Undefined for a pod in the host's network. */
  readonly ip: string | undefined
}

/** The container runtime of the node. */
export interface NodeRuntime {
  /** Returns the IDs of the sandboxes to which the built-in network has assigned an address. Some may no longer exist. */
  leases(): Promise<ReadonlySet<string>>
  /** Returns the sandboxes that are running. */
  sandboxes(): Promise<readonly Sandbox[]>
  /** Returns the plugins that the runtime cannot find, or none if it does not report its plugin directory. */
  missingPlugins(plugins: readonly string[]): Promise<readonly string[]>
  /** Stops the containers of a sandbox gracefully, and then the sandbox. */
  stop(sandbox: Sandbox): Promise<void>
}

export interface HandoverOptions {
  readonly runtime: NodeRuntime
  readonly confDir: ConfDir
  readonly clock: Clock
  readonly logger: Logger
  readonly network: { readonly bridge: string; readonly leases: string }
}

/** A runtime loads a new configuration in the background. */
const reloadMs = 500

/**
 * Stops the pods of the built-in network, so that `other` can take over. If no pod could start on that network yet, it leaves them running
 * and returns the reason.
 */
export async function releasePods(options: HandoverOptions, other: CniConfig): Promise<string | undefined> {
  const { runtime } = options
  const leases = await runtime.leases()
  if (leases.size === 0) return undefined
  const running = await runtime.sandboxes().catch((error: unknown) => {
    throw new Error(
      `cannot move this node's pods to the pod network of ${other.name}: ${messageOf(error)}. Drain and reboot the node, or new pods can get the addresses of running pods`,
    )
  })
  const pods = running.filter(({ id }) => leases.has(id))
  if (pods.length === 0) return undefined
  if (!other.plugins) return 'it is not a valid CNI configuration'
  const missing = await runtime.missingPlugins(other.plugins)
  if (missing.length > 0) return `the container runtime's CNI plugin directory lacks ${missing.join(', ')}`
  await stopPods(options, (sandbox, leased) => leased.has(sandbox.id))
  return undefined
}

/**
 * Stops the pods of another network before the built-in one starts on the node. Throws if that network has no configuration left, because
 * some networks remove theirs while they restart.
 */
export async function claimPods(options: HandoverOptions, hidden: readonly string[], nodeIps: readonly string[]): Promise<void> {
  const { runtime, confDir, logger } = options
  if ((await confDir.files()).includes(conflistName)) return
  const isForeign = ({ id, ip }: Sandbox, leases: ReadonlySet<string>): boolean =>
    ip !== undefined && !nodeIps.includes(ip) && !leases.has(id)
  const pods = await findPods(runtime, isForeign).catch((error: unknown) => {
    logger.info('Cannot check for pods of another pod network', { error: messageOf(error) })
    return undefined
  })
  // The runtime uses a hidden configuration until ours is written, so pods can start on that network even if none has yet.
  if (pods && hidden.length > 0) return stopPods(options, isForeign)
  if (pods?.[0])
    throw new Error(
      `pods such as ${pods[0].pod} still have addresses from another pod network. Restore that network, or reboot the node to use the built-in one`,
    )
}

type PodFilter = (sandbox: Sandbox, leases: ReadonlySet<string>) => boolean

async function findPods(runtime: NodeRuntime, filter: PodFilter): Promise<Sandbox[]> {
  const sandboxes = await runtime.sandboxes()
  const leases = await runtime.leases()
  return sandboxes.filter((sandbox) => filter(sandbox, leases))
}

/** Leaves the closed configuration in place. The caller removes it when the next network can assign addresses. */
async function stopPods({ runtime, confDir, clock, logger, network }: HandoverOptions, filter: PodFilter): Promise<void> {
  await confDir.write(closedConflist(network), closedConflistName)
  await clock.sleep(reloadMs)
  // More pods may have started before the runtime loaded the file.
  const pods = await findPods(runtime, filter)
  if (pods.length === 0) return
  logger.warn(
    warning('Restarting pods because the pod network of this node changes', { chosenWith: 'the CNI configuration of another pod network' }),
    { pods: pods.map(({ pod }) => pod).join(',') },
  )
  await Promise.all(pods.map((pod) => runtime.stop(pod)))
}
