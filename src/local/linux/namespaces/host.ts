/**
 * A host: mount, PID, network, UTS, IPC and cgroup namespaces with an overlay as their root and a link to a fabric. All mounts exist only
 * in the host's own mount namespace. A host shares the machine's kernel and users, so it is not a security boundary.
 */
import { chmodSync, existsSync, mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { isAbsolute, join, resolve } from 'node:path'
import { QuorateError } from '../../../base/errors.js'
import { readIfPresent } from '../../../base/node/files.js'
import { pollUntil } from '../../../base/poll.js'
import { slowMachineHint } from '../../../base/timeout-scale.js'
import {
  assignments,
  bootTimeoutMs,
  CommandHost,
  hostName,
  type Peer,
  peersScript,
  peersText,
  rootEnvironment,
  shutDownTimeoutMs,
} from '../../command-host.js'
import type { RunOptions, RunResult } from '../../run-child.js'
import { bootScript, supervisorScript } from './boot-script.js'
import { Cgroups, inCgroups } from './cgroups.js'
import { type Addresses, addressesOn, type Fabric } from './fabric.js'
import { programFile, withoutMachineCapabilities } from './needs.js'
import { hidePrivateData } from './private-data.js'
import { recordedProcess, recordProcess } from './process-record.js'
import { endsWithParent, kill, run, startDaemon, intervalMs } from './run.js'

export interface Bind {
  /** A file or directory of the machine. */
  readonly source: string
  readonly target: string
  readonly readOnly: boolean
}

export interface HostSpec {
  readonly name: string
  /** Holds the host's disk and records. */
  readonly dir: string
  /** Defaults to 0. */
  readonly segment?: number
  /** The host's address is 10.89.SEGMENT.(9 + number). */
  readonly number: number
  /** The first process. A reaper only collects orphaned processes. */
  readonly init: 'systemd' | 'reaper'
  /**
   * Defaults to the machine's root, with its private data hidden and its services off. `layer` adds the result of `packageLayer` to that.
   * `stock` is a distribution's root directory, which boots as it is. Neither directory is changed.
   */
  readonly root?: { readonly stock: string } | { readonly layer: string }
  readonly binds?: readonly Bind[]
  /** Additional directories of the machine to hide from the host. The fabric's and the host's own directories are always hidden. */
  readonly hide?: readonly string[]
}

const bootPollMs = 100
const pauseTimeoutMs = 20_000
const reapTimeoutMs = 2_000
/** SIGRTMIN+4 tells systemd to power off. */
const powerOffSignal = 38
const inHome = ['/bin/sh', '-c', 'cd /root; exec "$@"', 'sh']

/** A handle has no state of its own: any process can build one from the same spec and find the running host. */
export class Host extends CommandHost {
  readonly name: string
  readonly ip: string
  readonly ipv6: string
  /** The host's link in the fabric. Each boot creates it again. */
  readonly port: string
  /** The persistent journal as the machine sees it, also while the host is off. */
  readonly journalDirectory: string
  /** The directory of this machine that is /var/lib/containerd on the host. */
  readonly containerdDirectory: string
  readonly cgroups: Cgroups
  readonly #fabric: Fabric
  readonly #spec: HostSpec
  readonly #dir: string
  readonly #segment: number
  readonly #addresses: Addresses

  constructor(fabric: Fabric, spec: HostSpec) {
    super()
    const { name, segment = 0, number } = spec
    if (!hostName.test(name)) throw new QuorateError('BadUsage', `${JSON.stringify(name)} is not a valid host name`)
    if (!Number.isInteger(number) || number < 1 || number > 245)
      throw new QuorateError('BadUsage', `host ${name} has number ${number}, but a segment has addresses only for hosts 1 to 245`)
    this.#fabric = fabric
    this.#spec = spec
    this.#dir = resolve(spec.dir)
    this.#segment = segment
    this.#addresses = addressesOn(segment, 9 + number)
    this.name = name
    this.ip = this.#addresses.ip
    this.ipv6 = this.#addresses.ipv6
    this.port = `s${segment}h${number}`
    this.journalDirectory = this.#file('journal')
    this.containerdDirectory = this.#file('data/containerd')
    this.cgroups = new Cgroups(this.#dir)
  }

  /** The machine's ID for the host's first process, or undefined if the host is off. */
  get pid(): number | undefined {
    return recordedProcess(this.#file('init.pid'))
  }

  /** A paused host also counts as running. */
  get running(): boolean {
    return this.pid !== undefined
  }

  get paused(): boolean {
    return this.running && this.cgroups.freezing
  }

  /** Resolves when commands can run and systemd accepts requests. It resumes a paused host. */
  async boot(timeoutMs: number = bootTimeoutMs): Promise<void> {
    const { clock } = this.#fabric
    // An interrupted command may have left the host in the middle of its shutdown.
    if (this.running && !existsSync(this.#file('on'))) await this.shutDown()
    const isUpOrOff = () => this.running || this.#supervisor === undefined
    this.cgroups.thaw()
    // The host may be in the middle of a reboot.
    await pollUntil({ clock, timeoutMs, intervalMs }, isUpOrOff)
    if (this.running && this.#supervisor !== undefined) return this.#waitForInit(timeoutMs)
    await this.powerCut()
    try {
      await this.#prepareDisk()
      this.#powerOn()
      await pollUntil({ clock, timeoutMs, intervalMs }, isUpOrOff)
      await this.#waitForInit(timeoutMs)
    } catch (error) {
      await this.powerCut()
      throw error
    }
  }

  /** Lets systemd stop its units for a limited time, then cuts the power. */
  async shutDown(): Promise<void> {
    const { pid } = this
    if (pid !== undefined && this.#spec.init === 'systemd') {
      rmSync(this.#file('on'), { force: true })
      this.cgroups.thaw()
      kill(pid, powerOffSignal)
      await pollUntil({ clock: this.#fabric.clock, timeoutMs: shutDownTimeoutMs, intervalMs }, () => !this.running)
    }
    await this.powerCut()
  }

  /** Kills every process at once. The disk stays. */
  async powerCut(): Promise<void> {
    const { clock } = this.#fabric
    rmSync(this.#file('on'), { force: true })
    const { pid } = this
    if (pid !== undefined) {
      kill(pid)
      this.cgroups.thaw()
      // If the supervisor died first, nothing might reap the host's first process.
      await pollUntil({ clock, timeoutMs: reapTimeoutMs, intervalMs }, () => this.#supervisor === undefined)
    }
    const supervisor = this.#supervisor
    if (supervisor !== undefined) kill(supervisor)
    await this.cgroups.remove(clock)
    await pollUntil({ clock, timeoutMs: reapTimeoutMs, intervalMs }, () => !this.running && this.#supervisor === undefined)
  }

  /** Freezes every process. The kernel still answers pings and accepts connections for the host. */
  async pause(): Promise<void> {
    this.#runningPid()
    if (await pollUntil({ clock: this.#fabric.clock, timeoutMs: pauseTimeoutMs, intervalMs }, () => this.cgroups.freeze())) return
    this.cgroups.thaw()
    throw new QuorateError('CgroupBusy', `cannot pause host ${this.name}: some of its processes did not stop`, { remedy: 'Try again.' })
  }

  async resume(): Promise<void> {
    this.#runningPid()
    this.cgroups.thaw()
  }

  async remove(): Promise<void> {
    await this.powerCut()
    rmSync(this.#dir, { recursive: true, force: true })
  }

  /** The bridge that the host is connected to instead of its segment's. */
  get otherBridge(): string | undefined {
    return readIfPresent(this.#file('bridge'))
  }

  /** Connects the host to another bridge of the fabric, also after a reboot. Without a bridge, it returns to its segment. */
  async moveTo(bridge?: string): Promise<void> {
    if (bridge === undefined) rmSync(this.#file('bridge'), { force: true })
    else writeFileSync(this.#file('bridge'), bridge, { mode: 0o600 })
    if (this.running) await this.#fabric.ip([`link set ${this.port} master ${bridge ?? `seg${this.#segment}`}`])
  }

  /** Sets the other hosts in /etc/hosts. A host that is off or paused gets them at its next boot. */
  async setPeers(peers: readonly Peer[]): Promise<void> {
    const text = peersText([this, ...peers])
    mkdirSync(this.#dir, { recursive: true, mode: 0o700 })
    writeFileSync(this.#file('peers'), text, { mode: 0o600 })
    if (this.running && !this.paused) await this.must(['sh', '-ec', peersScript], { stdin: text })
  }

  /** Returns the arguments that run a program in the host as root, in /root, with a clean environment and the caller's TERM. */
  command(argv: readonly string[]): string[] {
    const variables = assignments({ ...rootEnvironment(), TERM: process.env.TERM })
    return [programFile('env'), '-i', ...variables, ...this.enter([...inHome, ...argv])]
  }

  /** Like `command`, but the program starts in / and keeps the caller's environment. */
  enter(argv: readonly string[]): string[] {
    const pid = this.#runningPid()
    if (this.cgroups.freezing) throw this.notRunning('paused')
    const nsenter = [programFile('nsenter'), '-t', String(pid), '-m', '-u', '-i', '-n', '-p', '-C', '--root', '--wd', '--']
    return [...inCgroups(this.cgroups.leaves), ...withoutMachineCapabilities(), ...nsenter, ...argv]
  }

  async exec(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    return run(this.enter([...inHome, ...argv]), this.#fabric.clock, {
      ...options,
      env: { ...rootEnvironment(), ...options.env },
    })
  }

  /** Returns where this machine finds a socket or file of the running host. Symbolic links resolve on the machine. */
  path(inside: string): string {
    return `/proc/${this.#runningPid()}/root${inside}`
  }

  /** Returns where this machine can read a file that the host wrote to its root file system, also while the host is off. */
  diskPath(inside: string): string {
    return join(this.#file('upper'), inside)
  }

  #file(name: string): string {
    return join(this.#dir, name)
  }

  get #supervisor(): number | undefined {
    return recordedProcess(this.#file('supervisor.pid'))
  }

  #runningPid(): number {
    const { pid } = this
    if (pid !== undefined) return pid
    throw this.notRunning('off')
  }

  get #root(): { STOCK: string; LAYER: string } {
    const { root } = this.#spec
    return {
      STOCK: root && 'stock' in root ? this.#existing(root.stock) : '',
      LAYER: root && 'layer' in root ? this.#existing(root.layer) : '',
    }
  }

  #existing(path: string): string {
    if (existsSync(path)) return realpathSync(path)
    throw new QuorateError('HostNotMade', `cannot boot host ${this.name}: ${path} does not exist`, {
      remedy: 'Restore it, or delete the cluster and create it again.',
    })
  }

  /** An overlay cannot hold the upper layer of another overlay, so containers get directories of the machine's file system. */
  get #ownBinds(): Bind[] {
    const own = (name: string, target: string) => ({ source: this.#file(name), target, readOnly: false })
    const journal = this.#spec.init === 'systemd' ? [own('journal', '/var/log/journal')] : []
    return [own('data/containerd', '/var/lib/containerd'), own('data/kubelet', '/var/lib/kubelet'), ...journal]
  }

  async #prepareDisk(): Promise<void> {
    const { STOCK, LAYER } = this.#root
    if (STOCK && !['etc', 'usr'].every((name) => existsSync(join(STOCK, name))))
      throw new QuorateError('HostNotMade', `cannot boot host ${this.name}: ${STOCK} is not the root directory of a Linux distribution`, {
        remedy: 'Create one with: debootstrap --include=systemd-sysv,dbus stable DIRECTORY',
      })
    mkdirSync(this.#dir, { recursive: true, mode: 0o700 })
    // The disk contains setuid programs that other users of the machine must not reach.
    chmodSync(this.#dir, 0o700)
    const upper = this.#file('upper')
    for (const dir of [upper, ...this.#ownBinds.map(({ source }) => source)]) if (mkdirSync(dir, { recursive: true })) chmodSync(dir, 0o755)
    if (!existsSync(this.#file('peers'))) await this.setPeers([])
    if (STOCK) return
    const more = [this.#fabric.dir, this.#dir, ...(this.#spec.hide ?? [])].map((dir) =>
      existsSync(dir) ? realpathSync(dir) : resolve(dir),
    )
    const layers = { lower: LAYER ? [LAYER, '/'] : ['/'], upper, skeleton: this.#file('skeleton') }
    await hidePrivateData(layers, more, this.#fabric.clock)
  }

  #powerOn(): void {
    const binds = [...this.#ownBinds, ...(this.#spec.binds ?? [])].flatMap(({ source, target, readOnly }) => {
      if (!isAbsolute(target)) throw new QuorateError('BadUsage', `cannot mount ${source} on host ${this.name}: ${target} is not absolute`)
      return [this.#existing(source), target, readOnly ? 'ro' : 'rw']
    })
    const gateway = addressesOn(this.#segment, 1)
    const variables = assignments({
      ...this.#root,
      NAME: this.name,
      INIT: this.#spec.init,
      PORT: this.port,
      BRIDGE: `seg${this.#segment}`,
      MAC: this.#addresses.mac,
      IP: this.ip,
      IPV6: this.ipv6,
      GATEWAY: gateway.ip,
      GATEWAY6: gateway.ipv6,
    })
    // The scripts are files so that they do not fill the machine's process list.
    writeFileSync(this.#file('boot.sh'), bootScript, { mode: 0o600 })
    writeFileSync(this.#file('supervisor.sh'), supervisorScript, { mode: 0o600 })
    const { paths } = this.cgroups
    const namespaces = [...endsWithParent, 'unshare', '--mount', '--pid', '--uts', '--ipc', '--net', '--fork', '--kill-child']
    // The cgroup namespace comes last, because its root is the group that the process is in at that moment.
    const cgroupNamespace = [...inCgroups(paths), 'unshare', '--cgroup']
    const host = [...namespaces, ...cgroupNamespace, ...withoutMachineCapabilities(), 'env', ...variables, 'bash', 'boot.sh', ...binds]
    const supervisor = this.#fabric.command(['bash', this.#file('supervisor.sh'), this.#dir, ...paths, '--', ...host])
    this.cgroups.create()
    writeFileSync(this.#file('on'), '')
    rmSync(this.#file('console.log'), { force: true })
    const pid = startDaemon(this.#fabric.bound ? [...endsWithParent, ...supervisor] : supervisor, this.#file('boot.log'))
    recordProcess(this.#file('supervisor.pid'), pid)
  }

  async #waitForInit(timeoutMs: number): Promise<void> {
    const { clock } = this.#fabric
    const startMs = clock.monotonic()
    const isSettled = async () => !this.running || this.#spec.init !== 'systemd' || this.hasBooted(clock, startMs)
    if ((await pollUntil({ clock, timeoutMs, intervalMs: bootPollMs }, isSettled)) && this.running) return
    const output = ['boot.log', 'console.log'].map((name) => readIfPresent(this.#file(name)) ?? '').join('')
    throw new QuorateError('HostNotMade', `host ${this.name} did not boot: ${output.trim().slice(-2000) || 'it printed no error'}`, {
      remedy: `Check that ${this.#dir} is on a local file system that supports overlays, such as ext4, XFS or Btrfs, and has free space. ${slowMachineHint}`,
    })
  }
}
