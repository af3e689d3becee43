/** One host of a fabric: see hosts.ts. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { ownLibraries } from '../../../src/base/node/shared-libraries.js'
import { Host as NamespaceHost } from '../../../src/local/linux/namespaces/host.js'
import type { Fabric } from './hosts.js'
import { pauseImage, pauseName } from './images.js'
import { Service, type ServiceOptions } from './service.js'
import { mustRun, run, type RunOptions, type RunResult, start } from './shell.js'

export interface HostOptions {
  /** The network segment that the host is connected to. Defaults to 0. */
  readonly segment?: number
  /** Whether containerd runs. Default true. */
  readonly containerd?: boolean
  /** The host's PID 1. Defaults to a process that only reaps children. */
  readonly init?: 'systemd'
  /** Lines for containerd's configuration, after the harness's own. */
  readonly containerdConfig?: string
  /** Installs a CNI bridge configuration for this CIDR, without routes. By default, the host has no CNI configuration. */
  readonly bridgeCni?: string
}

interface Place {
  readonly name: string
  readonly segment: number
  readonly number: number
  readonly options: HostOptions
}

const nodeDirectories = ['/etc/kubernetes', '/etc/cni/net.d', '/var/lib/cni', '/var/log/pods', '/var/log/containers']
/** A version manager installs Node.js in a home directory, which hosts do not see. */
const nodeBinds = [{ source: process.execPath, target: process.execPath }, ...ownLibraries(process.execPath)]
  .filter(({ target }) => !/^\/(usr|opt|nix)\//.test(target))
  .map((bind) => ({ ...bind, readOnly: true }))
export const containerdSocket = '/run/containerd/containerd.sock'

export class Host {
  readonly name: string
  readonly ip: string
  readonly ipv6: string
  /** The name of the host's link in the fabric's network namespace. */
  readonly port: string
  readonly #fabric: Fabric
  readonly #place: Place
  readonly #dir: string
  readonly #services = new Map<string, Service>()
  readonly #host: NamespaceHost

  constructor(fabric: Fabric, place: Place) {
    const { name, segment, number, options } = place
    this.#fabric = fabric
    this.#place = place
    this.#dir = join(fabric.dir, 'hosts', name)
    const binds = [
      { source: this.share, target: '/share' },
      { source: join(this.#dir, 'etcd'), target: '/var/lib/etcd' },
    ]
    for (const { source } of binds) mkdirSync(source, { recursive: true })
    const shared = (fabric.options.binds ?? []).map((path) => ({ source: path, target: path }))
    this.#host = new NamespaceHost(fabric.network, {
      name,
      dir: this.#dir,
      segment,
      number,
      init: options.init ?? 'reaper',
      binds: [...nodeBinds, ...[...binds, ...shared].map((bind) => ({ ...bind, readOnly: false }))],
    })
    this.name = name
    this.ip = this.#host.ip
    this.ipv6 = this.#host.ipv6
    this.port = this.#host.port
    if (options.containerd !== false) this.service({ name: 'containerd', argv: ['containerd'], ready: () => this.#containerdReady() })
  }

  /** The PID of the host's init process as seen from outside, or 0 if the host is off. */
  get pid(): number {
    return this.#host.pid ?? 0
  }

  get running(): boolean {
    return this.#host.running
  }

  /** Returns the path at which this process can reach a file of the running host. */
  path(inside: string): string {
    return `/proc/${this.pid}/root${inside}`
  }

  /** A directory that the host has at /share and that outlives it. */
  get share(): string {
    return join(this.#dir, 'share')
  }

  /** Its group in each cgroup hierarchy. */
  get cgroups(): readonly string[] {
    return this.#host.cgroups.paths
  }

  async boot(): Promise<void> {
    if (this.running) return
    const isNew = !existsSync(join(this.#dir, 'upper'))
    const hosts = [this, ...this.#fabric.hosts]
    await this.#host.setPeers(hosts.flatMap(({ name, ip, ipv6 }) => [ip, ipv6].map((address) => ({ name, ip: address }))))
    await this.#host.boot()
    if (isNew) for (const dir of nodeDirectories) mkdirSync(this.path(dir), { recursive: true })
    await this.#configure()
    await Promise.all([...this.#services.values()].filter(({ wanted }) => wanted).map((service) => service.start()))
    if (this.#services.get('containerd')?.wanted && !existsSync(join(this.#dir, 'pause'))) {
      await this.importImages(pauseImage())
      writeFileSync(join(this.#dir, 'pause'), '')
    }
  }

  async #configure(): Promise<void> {
    const { options } = this.#place
    // The harness runs containerd as a Service, so no unit may start a second one.
    if (options.init === 'systemd') await this.must(['ln', '-sf', '/dev/null', '/etc/systemd/system/containerd.service'])
    this.write('/etc/containerd/config.toml', containerdConfig(options.containerdConfig ?? ''))
    if (options.bridgeCni) this.write('/etc/cni/net.d/10-bridge.conflist', bridgeConfig(options.bridgeCni))
  }

  /** Writes a file of the host, and the directories above it. */
  write(inside: string, text: string | Uint8Array): void {
    mkdirSync(dirname(this.path(inside)), { recursive: true })
    writeFileSync(this.path(inside), text)
  }

  read(inside: string): string {
    return readFileSync(this.path(inside), 'utf8')
  }

  /** Defines a daemon. After `start()`, it also starts at each boot until it is stopped. */
  service(options: ServiceOptions): Service {
    const service = new Service(this, options)
    this.#services.set(options.name, service)
    if (options.name === 'containerd') service.wanted = true
    return service
  }

  get containerd(): Service {
    return this.#services.get('containerd') as Service
  }

  async #containerdReady(): Promise<boolean> {
    return existsSync(this.path(containerdSocket)) && (await this.exec(['ctr', '--connect-timeout', '2s', 'version'])).code === 0
  }

  exec(argv: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    return run(this.#host.enter(argv), withPath(options))
  }

  /** Standard output of a program that must succeed. */
  must(argv: readonly string[], options: RunOptions = {}): Promise<string> {
    return mustRun(this.#host.enter(argv), withPath(options))
  }

  /** Starts a program on the host with open streams. It runs until it exits or until `host.exec(['kill', ...])`. */
  spawn(argv: readonly string[], options: Pick<RunOptions, 'env'> = {}): ChildProcessWithoutNullStreams {
    return start(this.#host.enter(argv), withPath(options))
  }

  /** Loads image archives (images.ts) into the host's containerd. */
  async importImages(...archives: readonly Uint8Array[]): Promise<void> {
    for (const stdin of archives) await this.must(['ctr', '-n', 'k8s.io', 'images', 'import', '-'], { stdin })
  }

  /** Limits the host to `count` more processes and threads than it has now. */
  leaveProcesses(count: number): void {
    for (const group of this.cgroups) {
      const current = join(group, 'pids.current')
      if (existsSync(current)) writeFileSync(join(group, 'pids.max'), String(Number(readFileSync(current, 'utf8')) + count))
    }
  }

  /** The CPU time that the host has used since it booted. */
  get cpuSeconds(): number {
    for (const group of this.cgroups) {
      const [v1, v2] = [join(group, 'cpuacct.usage'), join(group, 'cpu.stat')]
      if (existsSync(v1)) return Number(readFileSync(v1, 'utf8')) / 1e9
      const [, usec] = (existsSync(v2) && /^usage_usec (\d+)/m.exec(readFileSync(v2, 'utf8'))) || []
      if (usec) return Number(usec) / 1e6
    }
    return 0
  }

  /** Pulls the cable: the link is down at both ends. */
  cut(): Promise<void> {
    return this.#fabric.ip([`link set ${this.port} down`])
  }

  plug(): Promise<void> {
    return this.#fabric.ip([`link set ${this.port} up`])
  }

  /** Simulates a power failure. All processes die immediately, and the disks keep their data. */
  powerCut(): Promise<void> {
    return this.#host.powerCut()
  }

  /** Reboots gracefully, stopping the services in reverse order. */
  async reboot(): Promise<void> {
    for (const service of [...this.#services.values()].reverse()) await service.end('SIGTERM')
    await this.powerCut()
    await this.boot()
  }
}

const searchPath = `${process.env.PATH ?? ''}:/usr/local/sbin:/usr/sbin:/sbin:/usr/bin:/bin`

function withPath<T extends Pick<RunOptions, 'env'>>(options: T): T {
  // A host has its own /tmp, without this machine's TMPDIR in it.
  return { ...options, env: { PATH: searchPath, TMPDIR: '/tmp', ...options.env } }
}

function containerdConfig(more: string): string {
  // Without CAP_SYS_RESOURCE, a process cannot lower its OOM score below its parent's.
  const capable = (BigInt(`0x${/CapEff:\s*([0-9a-f]+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0'}`) >> 24n) & 1n
  const cniDir = existsSync('/opt/cni/bin/host-local') ? '/opt/cni/bin' : '/usr/lib/cni'
  return `version = 2
disabled_plugins = ["io.containerd.snapshotter.v1.btrfs", "io.containerd.snapshotter.v1.zfs", "io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.devmapper"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${pauseName}"
  restrict_oom_score_adj = ${capable === 0n}
${more}
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "${cniDir}"
    conf_dir = "/etc/cni/net.d"
`
}

function bridgeConfig(block: string): string {
  return JSON.stringify({
    cniVersion: '0.4.0',
    name: 'bridge',
    plugins: [
      {
        type: 'bridge',
        bridge: 'cni0',
        isGateway: true,
        ipMasq: true,
        hairpinMode: true,
        ipam: { type: 'host-local', ranges: [[{ subnet: block }]], routes: [{ dst: '0.0.0.0/0' }] },
      },
      { type: 'portmap', capabilities: { portMappings: true } },
    ],
  })
}
