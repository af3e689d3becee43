/** Runs a host binary as a container. The child process has no shell and does not outlive this process. */
import { constants } from 'node:os'
import { crashReason } from '../../../base/go-crash.js'
import { type BoundChildOptions, spawnBound } from '../../../base/node/bound-child.js'
import type { RunningProgram, WriteLog } from './program.js'
import { usageMeter } from './process-usage.js'

const messageMax = 2048

/** Maps the path in a flag such as --data-dir=/var/lib/etcd into the node's root. Other arguments stay as they are. */
export function withResolvedPath(argument: string, resolvePath: (path: string) => string): string {
  const [, flag, path] = /^(--?[\w-]+=)(\/.*)$/.exec(argument) ?? []
  return path === undefined ? argument : `${flag}${resolvePath(path)}`
}

/** Starts a child process. With `leadsGroup`, only the leader gets the stop signal, and its process group is killed when it exits. */
export function run(file: string, args: readonly string[], write: WriteLog, options: BoundChildOptions = {}): RunningProgram {
  const child = spawnBound(file, args, options)
  const killGroup = () => {
    try {
      if (options.leadsGroup && process.platform !== 'win32' && child.pid) process.kill(-child.pid, 'SIGKILL')
    } catch {
      // The process group no longer exists.
    }
  }
  child.once('exit', killGroup)
  let last = ''
  let reason: string | undefined
  child.stdout.setEncoding('utf8').on('data', (text: string) => write('stdout', text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    // The first reason counts, because deferred functions can panic again.
    reason ??= (last.slice(last.lastIndexOf('\n') + 1) + text).split('\n').slice(0, -1).map(crashReason).find(Boolean)
    last = (last + text).slice(-messageMax)
    write('stderr', text)
  })
  const exited: RunningProgram['exited'] = new Promise((resolve) => {
    child.once('error', (error) => {
      resolve({ code: 127, message: error.message })
    })
    child.once('close', (code, signal) => {
      const number = signal ? constants.signals[signal] : undefined
      resolve({
        code: code ?? 128 + (number ?? 1),
        ...(number === undefined ? {} : { signal: number }),
        ...(code ? { message: reason ?? last.trim() } : {}),
      })
    })
  })
  const ready = new Promise<void>((resolve, reject) => {
    child.once('spawn', resolve)
    child.once('error', reject)
  })
  ready.catch(() => undefined)
  const kill = () => {
    killGroup()
    child.kill('SIGKILL')
  }
  // child.kill rejects the real-time signals.
  const signal = (number: number): void => {
    if (child.pid && child.exitCode === null && child.signalCode === null) process.kill(child.pid, number)
  }
  return { ready, exited, stop: () => void child.kill('SIGTERM'), signal, kill, ...(child.pid ? { usage: usageMeter(child.pid) } : {}) }
}
