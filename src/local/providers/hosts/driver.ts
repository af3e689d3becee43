/** A driver provides a lab's hosts and the network between them. Everything that runs on the hosts is the same for all drivers. */
import type { CommandHost, Peer } from '../../command-host.js'
import type { Work } from '../../config/options.js'
import type { LocalContext } from '../../context.js'
import type { ClusterPaths } from '../../home/paths.js'
import type { ImageFile } from '../../images/tar.js'
import type { LogFile } from '../../logs/log-files.js'
import type { LogsOptions } from '../../logs/logs.js'
import type { GatewayLink, InnerSettings } from './gateway/config.js'
import type { LabHost, LabState } from './lab-state.js'

export type Power = 'on' | 'off' | 'paused'

/** The part of a lab that its driver sees. */
export interface StoredLab {
  readonly context: LocalContext
  readonly paths: ClusterPaths
  readonly state: LabState
  /** Whether this command is creating the lab. A part of it then exists only if this command has created that part. */
  readonly isNew: boolean
  save(change: Partial<LabState>): void
}

export interface HostDriver {
  /** Whether containerd pulls images through the gateway's proxy. */
  readonly pullsThroughProxy: boolean
  /** Throws QuorateError if the driver cannot run these hosts now. */
  check(hosts: readonly LabHost[]): Promise<void>
  /** Prepares to boot these hosts after another program has removed parts of the lab, and reports the data that is lost. */
  recover?(hosts: readonly LabHost[], work: Work): Promise<void>
  host(entry: LabHost): Host
  hasNetwork(): Promise<boolean>
  /** Call it only if there is no network. */
  startNetwork(): Promise<void>
  /** Call it only when the hosts and the gateway are off. */
  stopNetwork(): Promise<void>
  /** Moves hosts to a numbered partition, or back to the others. Their links stay up, and a partition outlasts a reboot. */
  moveHosts(names: readonly string[], partition: number | undefined): Promise<void>
  /** Prepares or starts the gateway's inner half. The caller then starts the outer half. */
  startGateway(settings: InnerSettings): Promise<StartingGateway>
  /** Starts an inner half that `startGateway` has left out, because nothing needed it. */
  completeGateway?(settings: InnerSettings): Promise<void>
  /** Removes an inner half that is off, so that the next one gets the lab's current ports. */
  removeGateway?(): Promise<void>
  /** Returns whether the inner half runs or is not needed, given that the outer half does. */
  hasGateway(): Promise<boolean>
  /** Returns whether the inner half was still running after the outer half had stopped. */
  stopGateway(): Promise<boolean>
}

export interface StartingGateway {
  readonly link: GatewayLink
  isReady(): Promise<boolean>
}

/** A host with systemd. The object has no state of its own, so any process can build one and find the host. */
export interface Host extends CommandHost {
  readonly ip: string
  readonly ipv6: string
  /** Returns the IPv4 address of the running host's Node. If it differs from `ip`, an engine has assigned it, and it can change. */
  nodeIp?(): Promise<string>
  /** Set while the host is isolated. Hosts with the same number reach each other. */
  readonly partition: number | undefined
  /** The directory of this machine that is /var/lib/containerd on the host, if there is one. */
  readonly containerdDirectory?: string
  power(): Promise<Power>
  /** Creates the host if it is new, and resolves when systemd accepts requests. It resumes a paused host. */
  boot(timeoutMs: number): Promise<void>
  /**
   * Starts a new host with additional files, whose paths are relative to its root. `exec` then waits for the boot, and throws if that fails.
   * It does nothing and returns false if the host exists.
   */
  bootWith?(files: readonly ImageFile[], timeoutMs: number): Promise<boolean>
  /** Starts a new host whose disk exists, but may be incomplete. The host neither reads nor writes that disk until it is released. */
  hold?(): Promise<HeldHost>
  /** `stop` lets systemd stop its units for a limited time, and `kill` cuts the power. The disk stays. */
  turnOff(how: 'stop' | 'kill'): Promise<void>
  /** Copies the running host's root to lasting storage, if it is not there already. Call it before recording a change as done. */
  saveRoot?(): Promise<void>
  /** Returns the host's disk, if it is independent of this machine's files. */
  disk?(): Disk
  pause(): Promise<void>
  resume(): Promise<void>
  /** Deletes the host and its disk. */
  remove(): Promise<void>
  /** Sets the other hosts in /etc/hosts, if the host is on. */
  setPeers(peers: readonly Peer[]): Promise<void>
  /** Returns the command with which this machine runs a program on the host. Set `terminal` if you attach one to it. */
  command(argv: readonly string[], options?: { readonly terminal?: boolean }): string[]
  /** Passes `use` a local socket that leads to a Unix socket of the host. */
  withSocket<T>(path: string, use: (address: string) => Promise<T>): Promise<T>
  /** Returns the directory of this machine that is "/" on the host, if there is one. */
  root(): string | undefined
  /** Returns the command that runs journalctl. Like the other methods for logs, it also works while the host is off. */
  journalCommand(args: readonly string[]): Promise<string[]>
  /** Prints the newest log of the pods whose directories start with `prefix`. */
  printPodLog(prefix: string, options: LogsOptions): Promise<void>
  /** Yields the files in /var/log except the journal, and the driver's own reports on the host. */
  logFiles(): AsyncIterable<LogFile>
}

export interface HeldHost {
  /** Writes files to the complete disk, and lets the boot continue. */
  release(files: readonly DiskFile[]): Promise<void>
  /** Resolves when systemd accepts requests. */
  untilBooted(timeoutMs: number): Promise<void>
}

/** The storage of a host, whatever its power. Paths are those on the host, and can have wildcards. */
export interface Disk {
  /** Returns undefined if the disk lacks the host's root. */
  rootCopy(): Promise<RootCopy | undefined>
  /** Stops all writes of the running host. */
  freeze(): Promise<FrozenHost>
  /** Returns the small files in and under the paths. */
  read(paths: readonly string[]): Promise<DiskFile[]>
  /** Yields a compressed tar archive of the disk. */
  archive(excluded: readonly string[]): AsyncIterable<Buffer>
  /** Creates the empty disk of a new host. */
  create(): Promise<void>
  /** Fills the empty disk from the result of `archive` and additional files, and returns the result of `read`. */
  unpack(archive: AsyncIterable<Buffer>, files: readonly DiskFile[], paths: readonly string[], signal: AbortSignal): Promise<DiskFile[]>
  /** Call it only before the host's first boot. */
  write(files: readonly DiskFile[], signal: AbortSignal): Promise<void>
}

export interface DiskFile {
  readonly path: string
  readonly text: string
  readonly mode: number
  /** The owner and the group default to root. */
  readonly uid?: number
  readonly gid?: number
}

export interface RootCopy {
  /** The time of the last save, in RFC 3339 format. */
  readonly savedAt: string
  /** Whether the host saved the copy when it shut down. */
  readonly isComplete: boolean
}

export interface FrozenHost {
  /** Lets the host continue, and returns whether it was frozen until this call. */
  thaw(): Promise<boolean>
}

/** Returns the hosts that are in one of these states. */
export async function withPower(hosts: readonly Host[], ...wanted: readonly Power[]): Promise<Host[]> {
  const matches = await Promise.all(hosts.map(async (host) => wanted.includes(await host.power())))
  return hosts.filter((_, at) => matches[at])
}

export async function isActive(host: Host): Promise<boolean> {
  return (await host.power()) === 'on'
}
