/** The interface through which preflight checks inspect a host. Tests provide a fake. */
import { createSocket } from 'node:dgram'
import { lookup } from 'node:dns/promises'
import { existsSync } from 'node:fs'
import { availableParallelism, networkInterfaces, totalmem } from 'node:os'
import { createServer } from 'node:net'
import { delimiter, resolve as resolvePath } from 'node:path'
import { runProgram } from '../../base/node/run-program.js'
import { messageOf } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import { scaled } from '../../base/timeout-scale.js'
import { CriClient } from '../../kubelet/runtimes/cri/api/client.js'
import { isUsableEtcd, oldestEtcd } from '../../manifests/etcd.js'
import { MemberClient, describeMemberError } from '../../storage/etcd/member-client.js'
import type { ExternalEtcd } from '../config/types.js'
import type { NodeFiles } from '../machine/node-files.js'
import { type InspectedRuntime, inspectRuntime } from '../machine/runtime-settings.js'
import { hasSystemd } from '../service/choose.js'
import { isServiceActive } from '../service/is-active.js'

export interface CheckedMachine {
  readonly files: NodeFiles
  isRoot(): boolean
  /** Returns whether no process listens on the TCP port. */
  isPortFree(port: number): Promise<boolean>
  hasProgram(name: string): boolean
  /** Returns the path of an executable on a search path, which defaults to this command's PATH. */
  findProgram(name: string, searchPath?: string): string | undefined
  /** Returns the standard output of a program in the C locale, or undefined if the program is missing or fails. */
  output(program: string, args: readonly string[]): Promise<string | undefined>
  /** Returns whether a name resolves through /etc/hosts or DNS. */
  isNameKnown(name: string): Promise<boolean>
  /** Returns the reason why the container runtime at a socket is unusable, or undefined if it responds. */
  runtimeError(socket: string): Promise<string | undefined>
  /** Returns the settings of the container runtime at a socket. Rejects if the runtime does not respond. */
  runtime(socket: string): Promise<InspectedRuntime>
  /** Returns the versions of the CNI specification that a plugin supports, or undefined if it does not report them. */
  cniVersions(plugin: string): Promise<readonly string[] | undefined>
  /** Returns whether a process may take the OOM score adjustment that the runtime gives a pod's sandbox. */
  canLowerOomScore(): Promise<boolean>
  /** Returns whether another host in the network has the address. */
  isAddressTaken(address: string): Promise<boolean>
  /** Returns false on a host without systemd. */
  isServiceActive(name: string): Promise<boolean>
  /** Returns whether systemd starts the service at boot. */
  isServiceEnabled(name: string): Promise<boolean>
  /** Returns an error message, with the URL, for each member of an external etcd that is unreachable or too old. */
  etcdProblems(etcd: ExternalEtcd): Promise<string[]>
  freeBytes(directory: string): number
  /** Returns the number of CPUs that this process may use. */
  cpuCount(): number
  memoryBytes(): number
  /** Returns the latency of a synced write in the directory, or undefined if it cannot be measured. */
  syncMs(directory: string): number | undefined
}

/** An ARP reply takes about a millisecond, and the kernel retries only after a second. */
const arpWaitMs = 300
const discardPort = 9
const pluginTimeoutMs = 10_000
const programTimeoutMs = 10_000

export function thisMachine(files: NodeFiles): CheckedMachine {
  // Several checks share one inspection.
  const runtimes = new Map<string, Promise<InspectedRuntime>>()
  return {
    files,
    isRoot: () => process.getuid?.() === 0,
    isPortFree,
    isNameKnown,
    hasProgram: (name) => findProgram(name) !== undefined,
    findProgram,
    output,
    runtimeError: (socket) => runtimeError(files, socket),
    runtime(socket) {
      const runtime = runtimes.get(socket) ?? inspectRuntime(files.locate(socket))
      runtimes.set(socket, runtime)
      return runtime
    },
    cniVersions: (plugin) => cniVersions(files.locate(plugin)),
    canLowerOomScore,
    isAddressTaken,
    isServiceActive: async (name) => hasSystemd(files) && isServiceActive(name),
    isServiceEnabled: async (name) => hasSystemd(files) && isServiceEnabled(name),
    etcdProblems: (etcd) => etcdProblems(etcd, files),
    freeBytes: (directory) => files.freeBytes(directory),
    cpuCount: availableParallelism,
    memoryBytes: totalmem,
    syncMs: (directory) => files.syncMs(directory),
  }
}

function output(program: string, args: readonly string[]): Promise<string | undefined> {
  return runProgram(program, args, { env: { ...process.env, LC_ALL: 'C', LANGUAGE: 'C' }, timeout: scaled(programTimeoutMs) }).then(
    ({ stdout }) => stdout,
    () => undefined,
  )
}

function isPortFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer()
    server.once('error', () => resolve(false))
    server.listen(port, () => server.close(() => resolve(true)))
  })
}

async function runtimeError(files: NodeFiles, socket: string): Promise<string | undefined> {
  if (files.kind(socket) !== 'socket') return `socket ${socket} does not exist`
  const client = new CriClient({ clock: realClock(), runtimeSocket: files.locate(socket) })
  try {
    await client.version()
    return undefined
  } catch (error) {
    return `no response from ${socket} (${messageOf(error)})`
  } finally {
    client.close()
  }
}

/** Sends a packet to trigger an ARP request, and reads the result from the kernel's neighbor table. */
async function isAddressTaken(address: string): Promise<boolean> {
  // The kernel sends no ARP request for an address of its own.
  if (Object.values(networkInterfaces()).some((own) => own?.some((each) => each.address === address))) return false
  const socket = createSocket('udp4')
  try {
    // The kernel would keep the entry of a host that no longer has the address, such as a node of a cluster that was reset.
    await runProgram('ip', ['neighbour', 'flush', 'to', address])
    await new Promise<void>((resolve) => socket.send(new Uint8Array(1), discardPort, address, () => resolve()))
    await realClock().sleep(arpWaitMs)
    const { stdout } = await runProgram('ip', ['-j', 'neighbour', 'show', 'to', address])
    return stdout.includes('"lladdr"')
  } catch {
    // Without iproute2, the address cannot be checked.
    return false
  } finally {
    socket.close()
  }
}

/** Tries it in a child process, because capabilities do not show the limits of a user namespace. */
function canLowerOomScore(): Promise<boolean> {
  return runProgram('/bin/sh', ['-c', 'echo -998 > /proc/self/oom_score_adj']).then(
    () => true,
    () => false,
  )
}

/** "systemctl is-enabled" would also count a unit that only has an alias, which nothing starts. */
function isServiceEnabled(name: string): Promise<boolean> {
  return runProgram('systemctl', ['show', '--property=WantedBy', '--value', name]).then(
    ({ stdout }) => stdout.trim() !== '',
    () => false,
  )
}

async function cniVersions(plugin: string): Promise<readonly string[] | undefined> {
  try {
    const running = runProgram(plugin, [], { env: { CNI_COMMAND: 'VERSION' }, timeout: scaled(pluginTimeoutMs) })
    running.child.stdin?.end()
    const { supportedVersions } = JSON.parse((await running).stdout) as { supportedVersions?: unknown }
    return Array.isArray(supportedVersions) ? supportedVersions.map(String) : undefined
  } catch {
    return undefined
  }
}

async function etcdProblems({ endpoints, caFile, certFile, keyFile }: ExternalEtcd, files: NodeFiles): Promise<string[]> {
  const read = (path: string) => (path ? files.read(path) : undefined)
  const [ca, cert, key] = [read(caFile), read(certFile), read(keyFile)]
  const tls = { ...(ca ? { ca } : {}), ...(cert && key ? { cert, key } : {}) }
  const errors = endpoints.map(async (url) => {
    const member = new MemberClient({ url, tls, clock: realClock() })
    try {
      const { version } = await member.status()
      return isUsableEtcd(version) ? [] : [`${url}: etcd ${version} is too old (${oldestEtcd} or later is required)`]
    } catch (error) {
      const problem = describeMemberError(error)
      return [problem.includes(url) ? problem : `${url}: ${problem}`]
    } finally {
      member.close()
    }
  })
  return (await Promise.all(errors)).flat()
}

function isNameKnown(name: string): Promise<boolean> {
  return lookup(name).then(
    () => true,
    () => false,
  )
}

function findProgram(name: string, searchPath: string = process.env.PATH ?? ''): string | undefined {
  const directories = searchPath.split(delimiter).filter((directory) => directory !== '')
  return directories.map((directory) => resolvePath(directory, name)).find((path) => existsSync(path))
}
