/**
 * Child processes that exit with this process, even if it crashes or is killed. Windows does this automatically. Elsewhere, a shell kills
 * the child when a pipe that only this process holds is closed.
 */
import type { ChildProcessByStdio } from 'node:child_process'
import type { Readable } from 'node:stream'
import { spawn } from './child-process.js'

export type BoundChild = ChildProcessByStdio<null, Readable, Readable>

export interface BoundChildOptions {
  readonly env?: Readonly<Record<string, string | undefined>>
  readonly cwd?: string
  /** Starts the child in its own process group, so that its descendants are killed too. */
  readonly leadsGroup?: boolean
  readonly platform?: NodeJS.Platform
}

const script = (target: string) => `(read -r _ <&3 || kill -9 ${target}) >/dev/null 2>&1 & exec "$@" 3<&-`

/** The child has the program's own PID, so signals reach the program. If the program is missing, the child exits with 127. */
export function spawnBound(command: string, args: readonly string[], options: BoundChildOptions = {}): BoundChild {
  const { env = process.env, cwd, leadsGroup = false, platform = process.platform } = options
  const place = { env, ...(cwd === undefined ? {} : { cwd }) }
  if (platform === 'win32') return spawn(command, args, { ...place, stdio: ['ignore', 'pipe', 'pipe'], windowsHide: true })
  const child = spawn('/bin/sh', ['-c', script(leadsGroup ? '-$$' : '$$'), 'sh', command, ...args], {
    ...place,
    detached: leadsGroup,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  })
  const pipe = child.stdio[3] as NodeJS.WritableStream | undefined
  pipe?.on('error', () => undefined)
  // Writing a line stops the shell from killing the PID, which may now be reused.
  child.once('exit', () => pipe?.end('ended\n'))
  return child as unknown as BoundChild
}
