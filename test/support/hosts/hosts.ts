/**
 * Hosts for system tests: the namespace hosts of src/local/linux/namespaces, extended for tests. Each has its own containerd, services
 * that need no systemd, and synchronous access to its files. The hosts end with the test's process, and the machine does not change.
 *
 *     const why = missingForHosts()                       // the reason to skip the test, if any
 *     const fabric = await openFabric({ binds: [repo] })  // also cleans up after crashed tests
 *     const host = await fabric.addHost('node-1')         // booted, its containerd ready
 *     await host.must(['ip', 'route'])                    // runs inside; exec() has the exit code, spawn() the streams
 *     host.service({ name: 'kubelet', argv: [...] })      // start/stop/kill/restart/log; restarts after a reboot
 *     await host.importImages(busyboxImage('docker.io/library/busybox:1.36'))
 *     host.path('/etc/kubernetes/manifests')              // the path for this process to read and write
 *     await host.cut(); await host.plug()                 // disconnects and reconnects the network
 *     host.leaveProcesses(300)                            // allows only 300 more processes
 *     await host.powerCut(); await host.boot(); await host.reboot()
 *     await fabric.must(['ping', '-c1', host.ip])         // a program outside, on the fabric (the gateway, 10.89.0.1)
 *     await fabric.close()
 *
 * Addresses: host N of segment S is 10.89.S.(9+N) and fd89:S::(9+N); the fabric is .1 of each. A host's name server is the fabric: a test
 * may run one there. Unix sockets of a host are reachable at host.path('/run/...') without entering it; TCP only from inside.
 */
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { realClock } from '../../../src/base/real-clock.js'
import { Cgroups } from '../../../src/local/linux/namespaces/cgroups.js'
import { Fabric as NamespaceFabric } from '../../../src/local/linux/namespaces/fabric.js'
import { missingForHosts as missingOnMachine } from '../../../src/local/linux/namespaces/needs.js'
import { recordedProcess, recordProcess } from '../../../src/local/linux/namespaces/process-record.js'
import { Host, type HostOptions } from './host.js'
import { mustRun, run, type RunOptions, type RunResult, start } from './shell.js'

const base = '/var/tmp/quorate-hosts'
const clock = realClock()
const programs = ['containerd', 'runc', 'ctr', 'busybox']

/** Returns the reason why this machine cannot create hosts, for the title of a skipped test. */
export function missingForHosts(...more: readonly string[]): string | undefined {
  const [need] = missingOnMachine()
  if (need) return need.cause
  const path = [...(process.env.PATH ?? '').split(':'), '/usr/sbin', '/sbin']
  const absent = [...programs, ...more].filter((program) => !path.some((dir) => existsSync(join(dir, program))))
  if (absent.length > 0) return `needs ${absent.join(', ')}`
  return existsSync('/usr/lib/cni/host-local') || existsSync('/opt/cni/bin/host-local') ? undefined : 'needs the CNI plugins'
}

export interface FabricOptions {
  /** The directories to mount writable into every host, such as the repository. */
  readonly binds?: readonly string[]
  /** The number of network segments. Traffic between segments is routed. Defaults to 1. */
  readonly segments?: number
}

export async function openFabric(options: FabricOptions = {}): Promise<Fabric> {
  mkdirSync(base, { recursive: true })
  await sweep()
  const dir = mkdtempSync(join(base, 'f-'))
  recordProcess(join(dir, 'owner.pid'), process.pid)
  const fabric = new Fabric(dir, options)
  try {
    await fabric.network.start()
  } catch (error) {
    await fabric.close()
    throw error
  }
  return fabric
}

export class Fabric {
  readonly dir: string
  readonly network: NamespaceFabric
  readonly options: FabricOptions
  readonly #hosts = new Map<string, Host>()
  readonly #counts: number[] = []

  constructor(dir: string, options: FabricOptions) {
    this.dir = dir
    this.network = new NamespaceFabric({ dir, clock, segments: options.segments ?? 1, bound: true })
    this.options = options
  }

  get hosts(): readonly Host[] {
    return [...this.#hosts.values()]
  }

  /** A process in the fabric's network namespace. */
  get pid(): number {
    return this.network.pid ?? 0
  }

  async addHost(name: string, options: HostOptions = {}): Promise<Host> {
    const segment = options.segment ?? 0
    const number = (this.#counts[segment] ?? 0) + 1
    this.#counts[segment] = number
    const host = new Host(this, { name, segment, number, options })
    this.#hosts.set(name, host)
    await host.boot()
    return host
  }

  /** Configures links of the fabric: lines of `ip -batch`. */
  ip(lines: readonly string[]): Promise<void> {
    return this.network.ip(lines)
  }

  exec(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    return run(this.network.command(argv), options)
  }

  must(argv: readonly string[], options: RunOptions = {}): Promise<string> {
    return mustRun(this.network.command(argv), options)
  }

  spawn(argv: readonly string[], options: Pick<RunOptions, 'env'> = {}) {
    return start(this.network.command(argv), options)
  }

  /** Stops all hosts and removes the fabric. */
  async close(): Promise<void> {
    await Promise.all(this.hosts.map((host) => host.powerCut()))
    await clear(this.dir)
  }
}

/** Removes what crashed tests left behind. */
async function sweep(): Promise<void> {
  for (const name of readdirSync(base)) {
    const owner = join(base, name, 'owner.pid')
    if (existsSync(owner) && recordedProcess(owner) === undefined) await clear(join(base, name))
  }
}

async function clear(dir: string): Promise<void> {
  await new NamespaceFabric({ dir, clock }).stop()
  const hosts = existsSync(join(dir, 'hosts')) ? readdirSync(join(dir, 'hosts')) : []
  for (const name of hosts) await new Cgroups(join(dir, 'hosts', name)).remove(clock)
  rmSync(dir, { recursive: true, force: true })
}
