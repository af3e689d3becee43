/** The operations on a Linux host that need only a way to run programs on it. */
import { isIP } from 'node:net'
import type { Clock } from '../base/clock.js'
import { QuorateError } from '../base/errors.js'
import { shellWord } from '../base/shell-word.js'
import { scaled, timeoutScaleEnvironment } from '../base/timeout-scale.js'
import { tuningEnvironment } from '../component-base/v8-tuning.js'
import { outputOf, type RunOptions, type RunResult } from './run-child.js'

/** A line of /etc/hosts. */
export interface Peer {
  readonly name: string
  readonly ip: string
}

export const systemPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'
export const hostName = /^[a-z\d]([a-z\d.-]{0,61}[a-z\d])?$/i
export const bootTimeoutMs = 60_000
export const shutDownTimeoutMs = 30_000
/** After this time, a host whose units are still starting counts as booted. */
const unitsTimeoutMs = 20_000

const peersMark = ' # quorate'
/** Replaces the marked lines of /etc/hosts with standard input, and keeps the lines that the user added. A mounted file is the user's. */
export const peersScript = String.raw`if ! mountpoint -q /etc/hosts; then
  kept=$(grep -sv '${peersMark}$' /etc/hosts || true)
  { printf '%s\n' "$kept"; cat; } > /etc/hosts
fi`

export abstract class CommandHost {
  abstract readonly name: string

  /** Runs a program as root, in /root, with a clean environment. Throws QuorateError NotRunning if the host is off or paused. */
  abstract exec(argv: readonly string[], options?: RunOptions): Promise<RunResult>

  /** Returns the standard output of a program that must succeed. */
  async must(argv: readonly string[], options: RunOptions = {}): Promise<string> {
    return outputOf(`${argv.map(shellWord).join(' ').slice(0, 300)} on host ${this.name}`, await this.exec(argv, options))
  }

  /** Returns whether a file exists. Throws if that cannot be checked. */
  async has(path: string): Promise<boolean> {
    return (await this.must(['sh', '-c', '[ ! -e "$1" ] || echo yes', 'sh', path])) !== ''
  }

  /** The path is resolved in the host, so a symbolic link there cannot lead to a file of the machine. */
  read(path: string): Promise<string> {
    return this.must(['cat', '--', path])
  }

  /** Replaces a file in one step, and creates the directories above it. It replaces a symbolic link instead of following it. */
  async write(path: string, data: string | Uint8Array, mode = 0o600): Promise<void> {
    const script = `umask 022; mkdir -p -- "$(dirname -- "$1")"; new=$(mktemp -- "$1.XXXXXX"); trap 'rm -f -- "$new"' EXIT
cat > "$new"; chmod "$2" -- "$new"; mv -fT -- "$new" "$1"`
    const result = await this.exec(['sh', '-ec', script, 'sh', path, mode.toString(8)], { stdin: data })
    outputOf(`writing ${path} on host ${this.name}`, result)
  }

  /** Returns whether systemd has finished a boot that began at the monotonic time `startMs`. `query` prints systemd's state. */
  protected async hasBooted(
    clock: Clock,
    startMs: number,
    query = (options: RunOptions): Promise<RunResult> => this.exec(['systemctl', 'is-system-running'], options),
  ): Promise<boolean> {
    const { stdout } = await query({ timeoutMs: unitsTimeoutMs })
    if (/^(running|degraded|maintenance)$/m.test(stdout)) return true
    return stdout.trim() === 'starting' && clock.monotonic() - startMs > scaled(unitsTimeoutMs)
  }

  protected notRunning(power: 'off' | 'paused'): QuorateError {
    const remedy = power === 'off' ? `Start it with: quorate start ${this.name}` : `Resume it with: quorate resume ${this.name}`
    return new QuorateError('NotRunning', `host ${this.name} is ${power}`, { remedy })
  }
}

/** Returns the environment of a program that runs on a host. */
export function rootEnvironment(): Record<string, string> {
  return {
    PATH: systemPath,
    HOME: '/root',
    USER: 'root',
    LOGNAME: 'root',
    LANG: 'C.UTF-8',
    ...timeoutScaleEnvironment(),
    ...tuningEnvironment(),
  }
}

/** Returns the variables that have a value, as arguments for `env`. */
export function assignments(variables: Readonly<Record<string, string | undefined>>): string[] {
  return Object.entries(variables).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`))
}

/** Returns the input of `peersScript`. */
export function peersText(peers: readonly Peer[]): string {
  const invalid = peers.find(({ name, ip }) => !hostName.test(name) || isIP(ip) === 0)
  if (invalid) throw new QuorateError('BadUsage', `${JSON.stringify(invalid)} is not a valid host name and address`)
  return [...new Set(peers.map(({ name, ip }) => `${ip} ${name}${peersMark}\n`))].join('')
}
