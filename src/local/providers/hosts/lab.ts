/** A lab is a cluster of `quorate up --runtime hosts`. This file connects its saved state with its network, hosts and processes. */
import { QuorateError } from '../../../base/errors.js'
import { inFamilyOrder } from '../../config/layout/subnets.js'
import { checkClusterName, writeState } from '../../home/cluster-state.js'
import { clusterUnknown, commandOn, type LocalContext, processesOf } from '../../context.js'
import { type ClusterPaths, clusterPaths } from '../../home/paths.js'
import type { ProcessTable } from '../../home/process-table.js'
import type { Distribution, DistributionLab, Installer } from './distribution.js'
import type { Host, HostDriver } from './driver.js'
import { ContainerDriver } from './drivers/containers/driver.js'
import { NamespaceDriver } from './drivers/namespaces/driver.js'
import { type HostRole, isLab, isStock, type LabHost, type LabState, readLabState, withRole } from './lab-state.js'
import { quorateDistribution } from './quorate-distribution.js'
import { upstreamDistribution } from './upstream/distribution.js'

export class Lab implements DistributionLab {
  readonly context: LocalContext
  readonly paths: ClusterPaths
  readonly processes: ProcessTable
  readonly driver: HostDriver
  readonly distribution: Distribution
  readonly isNew: boolean
  #state: LabState

  constructor(context: LocalContext, state: LabState, { isNew = false } = {}) {
    this.isNew = isNew
    this.context = context
    this.#state = state
    this.paths = clusterPaths(context.home, state.name)
    this.processes = processesOf(context, this.paths)
    this.driver = state.containers ? new ContainerDriver(this) : new NamespaceDriver(this)
    const release = state.settings?.upstream
    this.distribution = release ? upstreamDistribution(this, release) : quorateDistribution(this)
  }

  get state(): LabState {
    return this.#state
  }

  get isStock(): boolean {
    return isStock(this.#state)
  }

  save(change: Partial<LabState> = {}): void {
    this.#state = { ...this.#state, ...change }
    writeState(this.paths, this.#state)
  }

  /** Throws QuorateError if the lab has no host of this name. */
  entry(name: string): LabHost {
    const { hosts, name: cluster } = this.#state
    const entry = hosts.find((host) => host.name === name)
    if (entry) return entry
    throw new QuorateError('TargetUnknown', `cluster "${cluster}" has no node named ${JSON.stringify(name)}`, {
      remedy: `Specify one of its nodes: ${hosts.map((host) => host.name).join(', ')}.`,
    })
  }

  /** Throws QuorateError if the lab has no host of this name. */
  host(name: string): Host {
    return this.driver.host(this.entry(name))
  }

  /** Returns the hosts with one of these roles, or all hosts. */
  hosts(...wanted: readonly HostRole[]): Host[] {
    const { hosts } = this.#state
    return (wanted.length > 0 ? withRole(hosts, ...wanted) : hosts).map(({ name }) => this.host(name))
  }

  /** Returns the addresses that the cluster uses for a host, with the primary one first. Members of an external etcd always use IPv4. */
  addressesOf({ name, ip, ipv6 }: Host): string[] {
    return this.entry(name).role === 'etcd' ? [ip] : inFamilyOrder({ IPv4: ip, IPv6: ipv6 }, this.#state.settings)
  }

  /** Returns the address that a host's servers advertise and have in their certificates. */
  addressOf(host: Host): string {
    return this.addressesOf(host)[0] ?? host.ip
  }

  /** Returns a host that can run commands. Throws QuorateError if it is off or paused. */
  async activeHost(name: string): Promise<Host> {
    const host = this.host(name)
    const power = await host.power()
    if (power === 'on') return host
    const [problem, verb] = power === 'paused' ? ['is paused', 'resume'] : ['is not running', 'start']
    throw new QuorateError('NotRunning', `${name} ${problem}`, { remedy: `Run \`${this.command(`${verb} ${name}`)}\` first.` })
  }

  /** Returns the command that opens a shell on the first control plane node. */
  get shellCommand(): string {
    return this.command(`ssh ${withRole(this.#state.hosts, 'control-plane')[0]?.name}`)
  }

  /** Returns a Quorate command for this lab, as the user would type it. */
  command(words: string): string {
    return commandOn(this.#state.name, words)
  }
}

/** Throws QuorateError if the lab's state cannot be read, or if its hosts are namespaces and the user is not root. */
export function openLab(context: LocalContext, name: string): Lab {
  checkClusterName(name)
  const paths = clusterPaths(context.home, name)
  if (!isLab(paths)) throw clusterUnknown(context, name)
  const state = readLabState(paths, name)
  if (!state.containers) requireRoot(name)
  return new Lab(context, state)
}

export function requireRoot(cluster: string): void {
  if (process.getuid?.() !== 0)
    throw new QuorateError('RuntimeMissing', `the lab "${cluster}" uses --driver namespaces, which needs root`, {
      remedy: 'Run this command as root.',
    })
}

/** Returns the arguments that run a program on a host. They wait for an earlier run, which continues there after this command is killed. */
export function inTurn(program: Installer, args: readonly string[]): string[] {
  return ['flock', '--close', '/run/quorate-lab.lock', program, ...args]
}
