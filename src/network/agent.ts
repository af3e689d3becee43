/**
 * Runs the built-in pod network on one node. The agent writes the node's CNI configuration, maintains the routes to other nodes and
 * enforces NetworkPolicies, and it keeps all three in sync with the API. If the CNI configuration of another pod network takes precedence
 * on the node, the agent leaves all of this to that network, and restarts the node's pods on it.
 */
import type { IpFamily } from '../api/ip.js'
import type { KubeObject } from '../api/object.js'
import type { Node } from '../api/types/core-v1.js'
import type { Cancel } from '../base/clock.js'
import type { ComponentDeps } from '../base/component.js'
import { messageOf } from '../base/errors.js'
import type { Metrics } from '../base/metrics.js'
import { retried, warning } from '../base/warning.js'
import type { Client } from '../client/client.js'
import { eventRecorder } from '../client/event-recorder/recorder.js'
import type { EventRecorder } from '../client/event-recorder.js'
import type { Informer } from '../client/informer.js'
import { informerFactory } from '../client/informers/informers.js'
import { resources } from '../client/resources.js'
import { ConfDir } from './cni/conf-dir.js'
import { closedConflistName, conflistName } from './cni/conflist.js'
import { claimPods, type HandoverOptions, type NodeRuntime, releasePods } from './cni/handover.js'
import { type CniConfig, otherNetworks } from './cni/other-network.js'
import type { NetworkHost } from './host/host.js'
import { Loop } from './loop.js'
import { networkMetrics } from './metrics.js'
import { isSameNode, type NetworkNode, networkNodeOf, slimNode } from './network-node.js'
import { PolicyFeed } from './policy/feed.js'
import { removeRoutes, RouteKeeper, type RouteOptions } from './routes/keeper.js'
import { removeIdleBridge } from './routes/kernel.js'
import { monitorRoutes } from './routes/monitor.js'
import { RulesetKeeper } from './ruleset/keeper.js'
import { removeTable } from './ruleset/table.js'

export interface NetworkOptions extends RouteOptions {
  readonly nodeName: string
  /** The folder of CNI configurations, as this process sees it. */
  readonly cniConfDir: string
  readonly masquerade: boolean
  readonly policies: boolean
  readonly syncPeriodMs: number
}

export interface NetworkAgentOptions extends ComponentDeps {
  readonly client: Client
  readonly host: NetworkHost
  readonly runtime: NodeRuntime
  readonly metrics: Metrics
  readonly network: NetworkOptions
  readonly signal: AbortSignal
}

export interface NetworkAgent {
  /** Throws with the cause if the network is unhealthy. */
  check(): void
  /** Resolves once the network is up for the first time, or another network has taken over. */
  readonly up: Promise<void>
  /** True if no changes are waiting to be written. */
  readonly isIdle: boolean
  /** Resolves when running syncs have finished after the signal was aborted. The network stays configured. */
  stopped(): Promise<void>
}

/** Batches bursts of changes. A policy takes effect after this delay plus the time of the nft transaction. */
const rulesetDelayMs = 5
const routesDelayMs = 100
/** No event announces that the plugins of another network have been installed. */
const otherNetworkPollMs = 5_000

export function runNetwork(options: NetworkAgentOptions): NetworkAgent {
  const agent = new Agent(options)
  agent.start()
  return agent
}

class Agent implements NetworkAgent {
  readonly #options: NetworkAgentOptions
  readonly #confDir: ConfDir
  readonly #handover: HandoverOptions
  readonly #events: EventRecorder
  readonly #nodes = new Map<string, NetworkNode>()
  readonly #routes: RouteKeeper
  readonly #routeLoop: Loop
  readonly #rulesetLoop: Loop
  #ruleset: RulesetKeeper | undefined
  #feed: PolicyFeed | undefined
  #nodesSynced = false
  #yieldedTo: string | undefined
  #nodeUid = ''
  #lastWarning: string | undefined
  #cancelPoll: Cancel | undefined
  #isUp: () => void = () => undefined
  readonly up: Promise<void>
  #wasUp = false

  constructor(options: NetworkAgentOptions) {
    this.#options = options
    const { network, clock, logger, signal } = options
    this.#confDir = new ConfDir(network.cniConfDir)
    this.#handover = { ...options, confDir: this.#confDir }
    this.#events = eventRecorder({ ...options, component: 'quorate-network', host: network.nodeName })
    this.#routes = new RouteKeeper({ ...options, confDir: this.#confDir })
    this.up = new Promise((resolve) => (this.#isUp = resolve))
    const shared = { clock, logger, signal, everyMs: network.syncPeriodMs }
    this.#routeLoop = new Loop({ ...shared, name: 'routes', delayMs: routesDelayMs, run: () => this.#syncRoutes() })
    this.#rulesetLoop = new Loop({ ...shared, name: 'policies', delayMs: rulesetDelayMs, run: (why) => this.#syncRuleset(why) })
    networkMetrics(options.metrics, {
      nodes: () => this.#nodes.size,
      tunnels: () => this.#routes.tunnels,
      ruleset: () => this.#ruleset?.size(),
    })
  }

  start(): void {
    const { host, network, logger, signal } = this.#options
    const nodes = this.#informer<Node>(resources.nodes, slimNode)
    nodes.addHandler({
      onAdd: (node) => this.#setNode(node),
      onUpdate: (node) => this.#setNode(node),
      onDelete: (node) => this.#deleteNode(node),
    })
    nodes.whenSynced(() => {
      this.#nodesSynced = true
      this.#routeLoop.trigger()
    })
    monitorRoutes(host, network.bridge, () => this.#routeLoop.trigger(), signal)
    signal.addEventListener('abort', () => this.#cancelPoll?.(), { once: true })
    try {
      this.#confDir.watchOthers(() => this.#routeLoop.trigger(), signal)
    } catch (error) {
      logger.warn(
        warning('Cannot watch the CNI configuration directory, checking it periodically instead', {
          changesNoResult: 'the periodic check finds the same changes',
        }),
        { error: messageOf(error) },
      )
    }
  }

  check(): void {
    if (this.#yieldedTo !== undefined) return
    const { nodeName } = this.#options.network
    if (!this.#nodes.has(nodeName)) throw new Error(`the node ${nodeName} has not been found in the API yet`)
    for (const { error } of [this.#routeLoop, this.#rulesetLoop]) if (error !== undefined) throw new Error(error)
    if (!this.#wasUp) throw new Error('the network is not up yet')
  }

  get isIdle(): boolean {
    return this.#routeLoop.isIdle && this.#rulesetLoop.isIdle
  }

  async stopped(): Promise<void> {
    await Promise.all([this.#routeLoop.idle(), this.#rulesetLoop.idle()])
  }

  #setNode(object: Node): void {
    const node = networkNodeOf(object)
    if (node.name === this.#options.network.nodeName) this.#nodeUid = object.metadata.uid ?? ''
    const old = this.#nodes.get(node.name)
    // Ignore frequent status updates that do not affect the network.
    if (old && isSameNode(old, node)) return
    this.#nodes.set(node.name, node)
    this.#ruleset?.setNode(node)
    this.#nodesChanged()
  }

  #deleteNode({ metadata: { name = '' } }: Node): void {
    this.#nodes.delete(name)
    // A recreated Node needs the NetworkUnavailable condition again.
    if (name === this.#options.network.nodeName) this.#routes.resetCondition()
    this.#ruleset?.deleteNode(name)
    this.#nodesChanged()
  }

  #nodesChanged(): void {
    this.#routeLoop.trigger()
    if (this.#ruleset) this.#rulesetLoop.trigger()
  }

  async #syncRoutes(): Promise<void> {
    const { clock, logger, network } = this.#options
    // Before the informer has synced, a sync would delete the routes of nodes that it has not seen yet.
    if (!this.#nodesSynced) return
    const { preceding, hidden } = otherNetworks(await this.#confDir.others())
    if (preceding) {
      const obstacle = await this.#yieldTo(preceding)
      if (obstacle === undefined) return
      this.#warn(`${preceding.name} takes precedence, but new pods cannot start with it: ${obstacle}. Fix or remove that file.`)
      this.#cancelPoll?.()
      this.#cancelPoll = clock.timer(otherNetworkPollMs, () => this.#routeLoop.trigger())
    } else if (hidden.length > 0)
      this.#warn(
        `The built-in pod network hides ${hidden.join(', ')}. To use that network instead, rename its file so that it sorts before ${conflistName}.`,
      )
    else this.#lastWarning = undefined
    if (this.#yieldedTo !== undefined) logger.info('The CNI configuration of the other pod network was removed', { file: this.#yieldedTo })
    this.#yieldedTo = undefined
    const local = this.#nodes.get(network.nodeName)
    if (!local || local.podCidrs.length === 0) {
      logger.warn(warning('The node has no pod CIDR yet. kube-controller-manager assigns one when --allocate-node-cidrs is set', retried), {
        node: network.nodeName,
      })
      return
    }
    const families = [...new Set(local.podCidrs.map(({ family }) => family))]
    if (!preceding)
      await claimPods(
        this.#handover,
        hidden,
        local.addresses.map(({ text }) => text),
      )
    await this.#startRuleset(families)
    await this.#routes.sync(local, this.#nodes.values())
    await this.#confDir.remove(closedConflistName)
    if (this.#wasUp) return
    this.#wasUp = true
    this.#isUp()
  }

  /** Writes the policies before the routes and the CNI configuration, so that no traffic bypasses them. */
  async #startRuleset(families: readonly IpFamily[]): Promise<void> {
    if (this.#ruleset?.isFor(families)) return
    const { network, host } = this.#options
    if (network.policies) {
      this.#feed ??= new PolicyFeed({
        nodeName: network.nodeName,
        informer: (of, transform) => this.#informer(of, transform),
        changed: () => this.#rulesetLoop.trigger(),
      })
      await this.#feed.synced()
    }
    const keeper = new RulesetKeeper({ ...network, host, families })
    for (const node of this.#nodes.values()) keeper.setNode(node)
    this.#feed?.feed(keeper.policies)
    this.#ruleset = keeper
    try {
      await keeper.write()
    } catch (error) {
      this.#ruleset = undefined
      throw error
    }
    // This also starts the periodic checks.
    this.#rulesetLoop.trigger()
  }

  async #syncRuleset(why: 'cause' | 'period'): Promise<void> {
    if (why === 'period') await this.#ruleset?.check()
    await this.#ruleset?.write()
  }

  /** Removes the built-in network from the node. If running pods still need it, returns the reason why `other` cannot take over. */
  async #yieldTo(other: CniConfig): Promise<string | undefined> {
    if (this.#yieldedTo === other.name) return undefined
    const { host, network } = this.#options
    const obstacle = await releasePods(this.#handover, other)
    if (obstacle !== undefined) return obstacle
    this.#warn(`The built-in pod network is disabled on this node, because the container runtime uses ${other.name}.`)
    const files = await this.#confDir.files()
    this.#feed?.feed(undefined)
    this.#ruleset = undefined
    await this.#rulesetLoop.idle()
    await this.#routes.remove()
    await removeTable(host)
    // Later, a bridge of this name can belong to the other network.
    if (files.includes(conflistName) || files.includes(closedConflistName)) await removeIdleBridge(host, network.bridge)
    await this.#confDir.remove(closedConflistName)
    this.#yieldedTo = other.name
    this.#isUp()
    return undefined
  }

  /** Reports a conflict with another network once, in the log and as an event of the node. */
  #warn(message: string): void {
    if (message === this.#lastWarning) return
    this.#lastWarning = message
    const { logger, network } = this.#options
    logger.warn(
      warning('Found the CNI configuration of another pod network', { chosenWith: 'the CNI configuration of another pod network' }),
      { consequence: message },
    )
    const node = { apiVersion: 'v1', kind: 'Node', metadata: { name: network.nodeName, uid: this.#nodeUid } }
    this.#events.event(node, 'Warning', 'OtherPodNetwork', message)
  }

  #informer<T extends KubeObject>(of: (typeof resources)[keyof typeof resources], transform: (object: T) => void): Informer<T> {
    const { client, clock, random, logger, signal } = this.#options
    const slim = (object: KubeObject) => transform(object as T)
    const factory = informerFactory({ client, clock, random, logger, signal, transform: slim })
    const informer = factory.informer<T>(of)
    factory.start()
    return informer
  }
}

/** Removes everything that `runNetwork` created on the host. The bridge stays if pods are still attached to it. */
export async function removeNetwork({ host, network, logger }: Pick<NetworkAgentOptions, 'host' | 'network' | 'logger'>): Promise<void> {
  const confDir = new ConfDir(network.cniConfDir)
  await removeRoutes({ host, network, confDir })
  await confDir.remove(closedConflistName)
  await removeTable(host)
  if (!(await removeIdleBridge(host, network.bridge)))
    logger.warn(
      warning('Keeping the bridge because pods are still connected to it', {
        changesNoResult: 'the bridge goes away with the next cleanup or reboot, and routes nothing until then',
      }),
      { bridge: network.bridge },
    )
}
