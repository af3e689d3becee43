/** A lab is a cluster of `quorate up --runtime hosts`. This file connects its saved state with its network, hosts and processes. */
import { QuorateError } from '../../../base/errors.js'
import { inFamilyOrder } from '../../config/layout/subnets.js'
import { checkClusterName, writeState } from '../../home/cluster-state.js'
import { commandOn, type LocalContext, processesOf } from '../../context.js'
import { Fabric } from '../../linux/namespaces/fabric.js'
import { type Bind, Host } from '../../linux/namespaces/host.js'
import { type ClusterPaths, clusterPaths } from '../../home/paths.js'
import type { ProcessTable } from '../../home/process-table.js'
import { fabricDirectory, type HostRole, type LabHost, type LabState, readLabState, roles, withRole } from './lab-state.js'
import { softwareBinds } from './software/programs.js'

/** The fabric numbers its hosts from this address on. */
const firstHostAddress = 9

export type Installer = 'quorate' | 'kubeadm'

export class Lab {
  readonly context: LocalContext
  readonly paths: ClusterPaths
  readonly processes: ProcessTable
  readonly fabric: Fabric
  #state: LabState
  /** Cached, because finding them runs a program. */
  #software: readonly Bind[] | undefined

  constructor(context: LocalContext, state: LabState) {
    this.context = context
    this.#state = state
    this.paths = clusterPaths(context.home, state.name)
    this.processes = processesOf(context, this.paths)
    this.fabric = new Fabric({ dir: fabricDirectory(this.paths), clock: context.clock })
  }

  get state(): LabState {
    return this.#state
  }

  get isStock(): boolean {
    return this.#state.root !== undefined && 'stock' in this.#state.root
  }

  get isUpstream(): boolean {
    return this.#state.settings?.upstream !== undefined
  }

  /** The program that runs `init`, `join` and `reset` on the hosts. */
  get installer(): Installer {
    return this.isUpstream ? 'kubeadm' : 'quorate'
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
    const { role, index, settings } = this.entry(name)
    const { root } = this.#state
    this.#software ??= this.isStock ? [] : softwareBinds(this.context.launcher)
    return new Host(this.fabric, {
      name,
      dir: this.paths.node(name),
      number: roles[role].addressBase + index - firstHostAddress,
      init: 'systemd',
      ...(root ? { root } : {}),
      hide: [this.context.home],
      binds: [...this.#software, ...(settings?.mounts ?? [])],
    })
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
  activeHost(name: string): Host {
    const host = this.host(name)
    if (isActive(host)) return host
    const [problem, verb] = host.running ? ['is paused', 'resume'] : ['is not running', 'start']
    throw new QuorateError('NotRunning', `${name} ${problem}`, { remedy: `Run \`${this.command(`${verb} ${name}`)}\` first.` })
  }

  /** Returns a Quorate command for this lab, as the user would type it. */
  command(words: string): string {
    return commandOn(this.#state.name, words)
  }
}

export function isActive(host: Host): boolean {
  return host.running && !host.paused
}

/** Throws QuorateError if the lab's state cannot be read, or if the user is not root. */
export function openLab(context: LocalContext, name: string): Lab {
  checkClusterName(name)
  if (process.getuid?.() !== 0)
    throw new QuorateError('RuntimeMissing', `cluster "${name}" uses --runtime hosts, which needs root`, {
      remedy: 'Run this command as root.',
    })
  return new Lab(context, readLabState(clusterPaths(context.home, name), name))
}

/** Returns the arguments that run a program on a host. They wait for an earlier run, which continues there after this command is killed. */
export function inTurn(program: Installer, args: readonly string[]): string[] {
  return ['flock', '--close', '/run/quorate-lab.lock', program, ...args]
}
