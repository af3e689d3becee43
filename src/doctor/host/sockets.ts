/** Inspects the TCP ports of a host, and tests connections from it. */
import { addressOf } from '../../client/https/address.js'
import { type Listener, listenersOf, listenState } from '../checks/socket-table.js'
import { urlOf } from './control-plane/urls.js'
import { ifReadable } from './per-host.js'
import { type HostView, type ProgramResult, unreadable } from './view.js'

/** Reads the listening sockets from /proc, because not every host has `ss`. */
export async function listeners(view: HostView): Promise<readonly Listener[]> {
  const { stdout } = await view.run(['grep', '-hs', ` ${listenState} `, '/proc/net/tcp', '/proc/net/tcp6'])
  return listenersOf(stdout)
}

export interface PortOwner {
  readonly pid: number
  readonly program: string
  /** The name of the systemd service that the process belongs to. */
  readonly service?: string
}

const findSocket = 'find /proc/[0-9]*/fd -lname "socket:?$1?" -print -quit 2>/dev/null'

/** Returns undefined if the user has no permission to see the process. */
export async function ownerOf(view: HostView, { inode }: Listener): Promise<PortOwner | undefined> {
  const pid = /^\/proc\/(\d+)\//.exec((await view.run(['sh', '-c', findSocket, 'sh', inode])).stdout)?.[1]
  if (!pid) return undefined
  const [program = '', cgroup = ''] = await Promise.all([view.file(`/proc/${pid}/comm`), view.file(`/proc/${pid}/cgroup`)])
  return { pid: Number(pid), program: program.trim(), service: /\/([^/\n]+)\.service$/m.exec(cgroup)?.[1] }
}

export interface Reply {
  /** Absent if the server responded, with any status. */
  readonly failure?: string
  /** The server's time, from the Date header. */
  readonly dateMs?: number
  /** True if the server responded with 200, but only when it was given more time. */
  readonly isSlowSuccess?: boolean
}

/** `isSlow` marks the result of a second attempt. */
export type TimedResult = ProgramResult & { readonly isSlow?: true }

const timeoutCodes = [28, 124]

/** Returns the result of a request that takes a time limit. After a timeout, it tries a longer limit, because a slow server is not down. */
export async function runPatiently(
  view: HostView,
  argvFor: (seconds: string) => readonly string[],
  firstSeconds = '3',
): Promise<TimedResult> {
  const first = await view.run(argvFor(firstSeconds))
  const second = timeoutCodes.includes(first.code) ? await ifReadable(view.run(argvFor('12'))) : undefined
  return second ? { ...second, isSlow: true } : first
}

export const timeoutFailure = 'the connection times out'

/** The meanings of the exit codes of curl and `timeout`. */
const failures: Readonly<Record<number, string>> = {
  6: 'the name cannot be resolved',
  7: 'the connection fails',
  28: timeoutFailure,
  35: 'the TLS handshake fails',
  124: timeoutFailure,
}

/** Sends a GET request from the host. It does not verify the certificate, and sends no secret. Without curl, it only connects. */
export async function request(view: HostView, url: string): Promise<Reply> {
  if (!URL.canParse(url) || !/^https?:/.test(url)) return { failure: 'the URL is invalid' }
  const start = ['curl', '--disable', '--silent', '--insecure', '--globoff', '--noproxy', '*']
  const onlyHeaders = ['--output', '/dev/null', '--dump-header', '-']
  const curl = await runPatiently(view, (seconds) => [...start, '--max-time', seconds, ...onlyHeaders, url])
  const { host, port } = addressOf(new URL(url))
  const connect = (seconds: string) => ['timeout', seconds, 'bash', '-c', ': < "/dev/tcp/$0/$1"', host, String(port)]
  const { code } = curl.code === 127 ? await runPatiently(view, connect) : curl
  if (code === 127) throw unreadable('cannot test connections without curl or bash')
  if (code !== 0) return { failure: failures[code] ?? 'the connection fails' }
  return {
    dateMs: Date.parse(/^date: (.+)$/im.exec(curl.stdout)?.[1] ?? '') || undefined,
    isSlowSuccess: curl.isSlow && /^HTTP\S+ 200/.test(curl.stdout),
  }
}

/** Returns whether an exit code of curl means a failed connection or a timeout. */
export const isUnreachable = (code: number): boolean => code === 7 || code === 28

/** Returns whether the host's attempt to connect to an API server fails. Throws if the host has no program to try with. */
export async function cannotReach(view: HostView, host: string, port: string): Promise<boolean> {
  return (await request(view, `${urlOf({ scheme: 'https', host, port })}/livez`)).failure !== undefined
}
