import type { ChildProcess } from 'node:child_process'
import { mkdir, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { createInterface } from 'node:readline'
import { spawn } from '../../base/node/child-process.js'
import { runProgram } from '../../base/node/run-program.js'
import type { ShutdownNotice } from '../shutdown/shutdown-manager.js'

/**
 * Receives shutdown notices from systemd-logind and delays the shutdown with an inhibitor lock (KEP-2000). It runs systemd's command-line
 * tools, and throws if logind is unavailable.
 */
const login = ['org.freedesktop.login1', '/org/freedesktop/login1', 'org.freedesktop.login1.Manager']
const configuration = '/etc/systemd/logind.conf.d/99-kubelet.conf'
const match = "type='signal',interface='org.freedesktop.login1.Manager',member='PrepareForShutdown'"

export class Logind implements ShutdownNotice {
  #lock: ChildProcess | undefined
  #monitor: ChildProcess | undefined

  /** Raises logind's maximum delay to `seconds` if necessary, takes the lock and starts listening. */
  async open(seconds: number, onShutdown: (isEnding: boolean) => void): Promise<void> {
    if ((await this.#delaySeconds()) < seconds) {
      await mkdir(dirname(configuration), { recursive: true })
      await writeFile(configuration, `# Kubelet logind override\n[Login]\nInhibitDelayMaxSec=${seconds}\n`)
      await runProgram('systemctl', ['kill', '--signal=HUP', 'systemd-logind.service'])
      for (let turn = 0; turn < 50 && (await this.#delaySeconds()) < seconds; turn++);
      const delay = await this.#delaySeconds()
      if (delay < seconds)
        throw new Error(`node shutdown manager was unable to update logind InhibitDelayMaxSec to ${seconds}s, it is ${delay}s`)
    }
    this.hold()
    const monitor = spawn('busctl', ['monitor', '--json=short', '--match', match], { stdio: ['ignore', 'pipe', 'ignore'] })
    this.#monitor = monitor
    monitor.on('error', () => undefined)
    createInterface({ input: monitor.stdout }).on('line', (line) => {
      const isEnding = parseShutdownSignal(line)
      if (isEnding !== undefined) onShutdown(isEnding)
    })
  }

  /** Takes the inhibitor lock, which delays shutdown until `release` or the maximum delay. */
  hold(): void {
    if (this.#lock) return
    const what = ['--what=shutdown', '--who=kubelet', '--why=Kubelet needs time to handle node shutdown', '--mode=delay']
    this.#lock = spawn('systemd-inhibit', [...what, 'sleep', 'infinity'], { stdio: 'ignore', detached: true })
    this.#lock.on('error', () => undefined)
  }

  release(): void {
    const pid = this.#lock?.pid
    this.#lock = undefined
    // Kill the process group, because the child process also holds the lock.
    if (pid) process.kill(-pid, 'SIGTERM')
  }

  close(): void {
    this.release()
    this.#monitor?.kill()
  }

  async #delaySeconds(): Promise<number> {
    const { stdout } = await runProgram('busctl', ['get-property', ...login, 'InhibitDelayMaxUSec'])
    return Number(stdout.trim().split(' ')[1]) / 1e6
  }
}

/** Parses a line of `busctl monitor`. Returns true if a shutdown begins, false if it is canceled, and undefined otherwise. */
export function parseShutdownSignal(line: string): boolean | undefined {
  try {
    const { member, payload } = JSON.parse(line) as { member?: string; payload?: { data?: readonly unknown[] } }
    return member === 'PrepareForShutdown' ? payload?.data?.[0] === true : undefined
  } catch {
    return undefined
  }
}
