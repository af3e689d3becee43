/** Keeps a node's routes and CNI configuration in sync with the cluster's Nodes. */
import type { Clock } from '../../base/clock.js'
import type { Logger } from '../../base/logger.js'
import type { Client } from '../../client/client.js'
import { listedRange, listRangeArguments } from '../../manifests/load-balancer-range.js'
import type { ConfDir } from '../cni/conf-dir.js'
import { conflist } from '../cni/conflist.js'
import type { NetworkHost } from '../host/host.js'
import type { NetworkNode } from '../network-node.js'
import { setNetworkAvailable } from '../node-condition.js'
import { applySettings } from '../settings.js'
import { applyRoutes, linkOf, reachOf } from './kernel.js'
import { planRoutes, podMtu, type RoutePlan, type RoutePlanOptions, vxlanMtu, vxlanName } from './plan.js'

export interface RouteOptions extends RoutePlanOptions {
  /** The MTU of pod interfaces. 0 derives it from the uplink. */
  readonly mtu: number
  readonly leases: string
}

export interface RouteKeeperOptions {
  readonly client: Client
  readonly clock: Clock
  readonly logger: Logger
  readonly host: NetworkHost
  readonly confDir: ConfDir
  readonly network: RouteOptions & { readonly nodeName: string }
}

export class RouteKeeper {
  readonly #options: RouteKeeperOptions
  #loggedProblems = ''
  #isConditionSet = false
  /** Counts resets, so that a Node that is recreated during the status patch is patched again. */
  #resets = 0
  #areSettingsMade = false
  tunnels = 0

  constructor(options: RouteKeeperOptions) {
    this.#options = options
  }

  async sync(local: NetworkNode, nodes: Iterable<NetworkNode>): Promise<void> {
    const { host, network, client, clock, logger, confDir } = this.#options
    const [main] = local.addresses
    const uplink = main && (await linkOf(host, main.text))
    if (!main || !uplink)
      throw new Error(main ? `no network interface has this node's IP address ${main.text}` : 'this node has no InternalIP')
    const others = [...nodes].filter(({ name }) => name !== local.name)
    const reach = await reachOf(
      host,
      others.flatMap(({ addresses }) => addresses.map(({ text }) => text)),
    )
    const plan = planRoutes(local, others, reach, network)
    const overlay = { vxlanName: vxlanName(network.vxlan.id), mtu: vxlanMtu(uplink.mtu, main.family) }
    if (await applyRoutes(host, plan, overlay))
      logger.info('Updated the routes', { routes: plan.routes.length, tunnels: plan.tunnels.length })
    this.tunnels = plan.tunnels.length
    this.#logProblems(plan)
    // A failure here leaves running pods their routes, but a new node gets no pods that would bypass NetworkPolicies.
    if (!this.#areSettingsMade) {
      const families = [...new Set(local.podCidrs.map(({ family }) => family))]
      await applySettings(host, families)
      this.#areSettingsMade = true
    }
    const mtu = network.mtu || podMtu(uplink.mtu, plan, network, main.family)
    const loadBalancerRange = listedRange(await host.run('ip', listRangeArguments))
    const text = conflist({ bridge: network.bridge, podCidrs: local.podCidrs, mtu, leases: network.leases, loadBalancerRange })
    if (await confDir.write(text))
      logger.info('Wrote the CNI configuration', { mtu, ranges: local.podCidrs.map((cidr) => cidr.text).join(',') })
    if (this.#isConditionSet) return
    const gone = this.#resets
    await setNetworkAvailable(client, clock, network.nodeName)
    this.#isConditionSet = gone === this.#resets
  }

  /** Makes the next sync set the NetworkUnavailable condition again. */
  resetCondition(): void {
    this.#isConditionSet = false
    this.#resets++
  }

  async remove(): Promise<void> {
    await removeRoutes(this.#options)
    this.tunnels = 0
    this.resetCondition()
  }

  #logProblems({ problems }: RoutePlan): void {
    const text = problems.join('; ')
    if (text === this.#loggedProblems) return
    this.#loggedProblems = text
    for (const problem of problems) this.#options.logger.error('Cannot route to the pods of a node', { problem })
  }
}

/** Removes the CNI configuration first, so that no pod starts on a network that is being removed. */
export async function removeRoutes({
  host,
  confDir,
  network,
}: Pick<RouteKeeperOptions, 'host' | 'confDir'> & { readonly network: RouteOptions }) {
  await confDir.remove()
  const nothing = { routes: [], neighbors: [], tunnels: [], problems: [] }
  await applyRoutes(host, nothing, { vxlanName: vxlanName(network.vxlan.id), mtu: 0 })
}
