/**
 * Writes the nftables table of one address family. Each family has its own transactions and retries, so a kernel that rejects the IPv6
 * rules still gets the IPv4 rules without delay. The first sync replaces the whole table in one transaction, so traffic keeps flowing while
 * kube-proxy restarts. Later syncs write only the changes. The whole table is written again after a failed sync, or if it has been deleted.
 */
import { networkInterfaces } from 'node:os'
import type { IpFamily } from '../api/ip.js'
import { keyOf } from '../api/object.js'
import type { Node, Service } from '../api/types/core-v1.js'
import type { EndpointSlice } from '../api/types/discovery-v1.js'
import type { Clock } from '../base/clock.js'
import { messageOf } from '../base/errors.js'
import type { Logger } from '../base/logger.js'
import { nextTurn } from '../base/next-turn.js'
import type { Random } from '../base/random.js'
import { warning } from '../base/warning.js'
import { deleteStaleFlows } from './conntrack/conntrack.js'
import { FamilyRules } from './family-rules.js'
import type { ProxyHealth } from './health/proxy-health.js'
import { LocalhostNodePorts } from './localhost-node-ports.js'
import { proxiedService } from './model/frontend.js'
import { dialectOf, type OptionalExpression, tableName } from './nftables/base.js'
import { readAffinityEntries } from './nftables/affinity-entries.js'
import { missingExpressions } from './nftables/missing-expressions.js'
import { listensOnLocalhost, localhost, type RuleConfig, rulesetOptions, topologyOf } from './node-view.js'
import { PendingChanges } from './pending-changes.js'
import type { RunProgram } from './program.js'
import type { ProxyMetrics } from './proxy-metrics.js'
import type { StartedAhead } from './started-ahead.js'
import { SyncRunner } from './sync-runner.js'

export interface SyncSettings {
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly nodeName: string
  readonly rules: RuleConfig
  readonly minSyncMs: number
  readonly syncMs: number
  readonly metrics: ProxyMetrics
  readonly health: ProxyHealth
}

/** The parts of a proxier that its families share. */
export interface SyncSource {
  readonly run: RunProgram
  readonly nft: StartedAhead
  node(): Node | undefined
  services(): Iterable<Service>
  service(key: string): Service | undefined
  slices(key: string): readonly EndpointSlice[]
  /** Called after the rules of these Services have been written. */
  written(keys: Iterable<string>): Promise<void>
  /** Called when there has been nothing to write for a whole sync period. */
  idle(): Promise<void>
}

/** How long to process Services before yielding to the event loop. */
const turnMs = 10

export class FamilySync {
  readonly family: IpFamily
  readonly pending: PendingChanges = new PendingChanges()
  /** The number of ready endpoints on this node, for each Service that has some. It counts only rules that the kernel has. */
  readonly localEndpoints: Map<string, number> = new Map()
  /** Resolves after the first sync, if it succeeds or no Service needs this family. */
  readonly ready: Promise<void>
  readonly #settings: SyncSettings
  readonly #source: SyncSource
  readonly #localhostPorts: LocalhostNodePorts | undefined
  /** Undefined if the whole table must be written. */
  #rules: FamilyRules | undefined
  #missingExpressions: readonly OptionalExpression[] | undefined
  #runner: SyncRunner | undefined
  /** A failing family that no Service uses must not take the node out of load balancers, or make the kubelet restart kube-proxy. */
  #ignoresFailures = false
  #isReady: () => void = () => undefined

  constructor(family: IpFamily, settings: SyncSettings, source: SyncSource) {
    this.family = family
    this.#settings = settings
    this.#source = source
    this.#localhostPorts = listensOnLocalhost(family, settings.rules) ? new LocalhostNodePorts(family, settings) : undefined
    this.ready = new Promise((resolve) => (this.#isReady = resolve))
  }

  start(): void {
    const { clock, logger, minSyncMs, syncMs } = this.#settings
    const periods = { minPeriodMs: minSyncMs, maxPeriodMs: syncMs }
    this.#runner = new SyncRunner({ clock, logger, ...periods, sync: () => this.#syncProxyRules(), idle: () => this.#check() })
    this.request()
  }

  async stop(): Promise<void> {
    await this.#runner?.stop()
    this.#localhostPorts?.close()
  }

  /** Schedules a sync of the pending changes. Does nothing before `start`. */
  request(): void {
    if (!this.#runner) return
    const { metrics, health, clock } = this.#settings
    this.#reportPending()
    metrics.lastQueued.set([this.family], clock.now() / 1000)
    if (!this.#ignoresFailures) health.queued(this.family)
    this.#runner.request()
  }

  /** Schedules a sync that replaces the whole table. */
  requestReplacement(): void {
    this.#rules = undefined
    this.request()
  }

  #reportPending(): void {
    const { metrics } = this.#settings
    metrics.servicesPending.set([], this.pending.services)
    metrics.endpointsPending.set([], this.pending.slices)
  }

  async #syncProxyRules(): Promise<void> {
    const { family } = this
    const { clock, metrics, health } = this.#settings
    const { run, nft } = this.#source
    const missing = (this.#missingExpressions ??= await this.#probeKernel())
    const startedMs = clock.monotonic()
    const replaces = this.#rules === undefined
    const rules = (this.#rules ??= new FamilyRules({
      ...rulesetOptions(family, this.#settings.rules, this.#source.node()),
      missingExpressions: missing,
      interfaceIps: missing.includes('fib') && this.#settings.rules.nodePortAddresses !== 'primary' ? interfaceIps(family) : [],
    }))
    const taken = this.pending.take()
    this.#reportPending()
    const keys = replaces ? new Set([...Array.from(this.#source.services(), keyOf), ...taken.keys]) : taken.keys
    try {
      const localCounts = await this.#compute(rules, keys)
      if (replaces) await nft.run(rules.replacement(await readAffinityEntries(run, family)))
      else await this.#writeDifference(rules)
      for (const [key, count] of localCounts) {
        if (count > 0) this.localEndpoints.set(key, count)
        else this.localEndpoints.delete(key)
      }
      for (const policy of ['internal', 'external'] as const)
        metrics.noLocalEndpoints.set([family, policy], rules.countNoLocalEndpoints(policy))
      await this.#localhostPorts?.sync()
      await this.#source.written(keys)
    } catch (error) {
      this.#rules = undefined
      this.pending.giveBack(taken)
      metrics.syncFailures.inc([family])
      this.#ignoresFailures = !this.#isUsed()
      if (this.#ignoresFailures) this.#settle()
      else health.queued(family)
      throw new Error(`cannot write the ${family} rules: ${messageOf(error)}`, { cause: error })
    }
    await this.#cleanConntrack(rules)
    const seconds = (clock.monotonic() - startedMs) / 1000
    metrics.syncs.observe([family], seconds)
    metrics[replaces ? 'fullSyncs' : 'partialSyncs'].observe([family], seconds)
    metrics.lastSync.set([family], clock.now() / 1000)
    for (const atMs of taken.triggeredMs) metrics.programming.observe([family], (clock.now() - atMs) / 1000)
    this.#ignoresFailures = false
    this.#settle()
    if (this.pending.services + this.pending.slices > 0) health.queued(family)
  }

  /** Returns the expressions that the kernel lacks, and logs the consequences. */
  async #probeKernel(): Promise<OptionalExpression[]> {
    const { family } = this
    const { logger, rules } = this.#settings
    const missing = await missingExpressions(this.#source.run, family)
    if (missing.length > 0)
      logger.info('Using fallbacks for nftables expressions that the kernel lacks', { family, expressions: missing.join(',') })
    if (missing.includes('fib') && rules.nodePortAddresses !== 'primary')
      logger.error('NodePorts will not accept traffic on addresses that are added later, because the kernel lacks an option', {
        option: `CONFIG_NFT_FIB_${family.toUpperCase()}`,
      })
    return missing
  }

  #settle(): void {
    this.#settings.health.updated(this.family)
    this.#isReady()
  }

  #isUsed(): boolean {
    return Array.from(this.#source.services()).some(({ spec }) => spec?.ipFamilies?.includes(this.family))
  }

  /** Updates the rules of these Services, and returns their numbers of local endpoints. */
  async #compute(rules: FamilyRules, keys: ReadonlySet<string>): Promise<Map<string, number>> {
    const { clock, nodeName } = this.#settings
    const source = this.#source
    const topology = topologyOf(nodeName, source.node())
    const localCounts = new Map<string, number>()
    let turnFromMs = clock.monotonic()
    for (const key of keys) {
      localCounts.set(key, rules.put(key, source.service(key), source.slices(key), topology))
      this.#localhostPorts?.put(key, proxiedService(source.service(key), source.slices(key), this.family, topology).frontends)
      if (clock.monotonic() - turnFromMs < turnMs) continue
      await nextTurn()
      turnFromMs = clock.monotonic()
    }
    return localCounts
  }

  async #writeDifference(rules: FamilyRules): Promise<void> {
    const difference = rules.transaction()
    if (difference !== '') await this.#source.nft.run([difference])
  }

  async #cleanConntrack(rules: FamilyRules): Promise<void> {
    const { family } = this
    const { clock, logger, metrics } = this.#settings
    const live = rules.takeLive()
    if (live.size === 0) return
    const startedMs = clock.monotonic()
    const nodeIps = new Set(this.#source.node()?.status?.addresses?.map(({ address }) => address)).add(localhost)
    try {
      metrics.conntrackDeleted.inc([family], await deleteStaleFlows(this.#source.run, family, live, nodeIps))
      metrics.conntrackSyncs.observe([family], (clock.monotonic() - startedMs) / 1000)
    } catch (error) {
      logger.error('Failed to delete stale conntrack entries', { family, error: messageOf(error) })
    }
  }

  /** An administrator may have flushed all rules of the host. */
  async #check(): Promise<void> {
    const { family } = this
    await this.#source.idle()
    await this.#localhostPorts?.sync()
    try {
      await this.#source.run('nft', ['list', 'chain', dialectOf(family).ip, tableName, 'services'])
    } catch (error) {
      this.#settings.logger.warn(
        warning('Cannot find the nftables table, recreating it', { changesNoResult: 'the table is created again' }),
        { family, error: messageOf(error) },
      )
      this.requestReplacement()
    }
  }
}

function interfaceIps(family: IpFamily): string[] {
  const addresses = Object.values(networkInterfaces()).flatMap((ofInterface) => ofInterface ?? [])
  return addresses.filter((each) => each.family === family && !each.internal).map(({ address }) => address)
}
