/** Where services find programs first: systemd's default for them. */
import { parseEnv } from 'node:util'
export const servicePath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'

/** A service of the machine: a systemd unit where there is systemd, else a process that another one keeps running. */
export interface MachineService {
  /** How people see what it says: "journalctl -u kubelet". */
  readonly logs: string
  /** Makes what the system needs to run it, also after a reboot, and starts it anew. */
  start(): Promise<void>
  stop(): Promise<void>
  /** Ends it and takes away what `start` has made. */
  remove(): Promise<void>
  isActive(): Promise<boolean>
  /** What it was started with last; undefined: it is not known here. */
  launched(): Promise<Launcher | undefined>
}

/** A component of this package that a service runs. */
export interface ServiceSpec {
  /** Of the unit, the pid file and the log. */
  readonly name: string
  readonly description: string
  readonly component: string
  readonly args: readonly string[]
  /** A file with further flags, as one variable: NAME="--flag=value --flag=value". No value has a space. */
  readonly flags: FlagsFile
  /** The administrator's own, after all others. */
  readonly extraFlags?: FlagsFile
}

export interface FlagsFile {
  readonly path: string
  readonly variable: string
}

export interface Launcher {
  /** The node binary and the entry of this package. */
  readonly node: string
  readonly entry: string
}

export function serviceFlagsText({ flags: { variable } }: ServiceSpec, flags: readonly string[]): string {
  return `${variable}="${flags.join(' ')}"\n`
}

export function serviceFlags({ flags: { variable } }: ServiceSpec, text: string | undefined): string[] {
  const words = parseEnv((text ?? '').replaceAll('\\\n', '')) as Readonly<Record<string, string | undefined>>
  return (words[variable] ?? '').split(/\s+/).filter(Boolean)
}
