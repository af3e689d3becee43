/** Runs one QEMU process, and sends it commands through the QEMU Machine Protocol (QMP). */
import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'

/** The device can exist although the CPU has no virtualization extensions, as in many VMs. */
export const hasKvm = existsSync('/dev/kvm') && /\b(vmx|svm)\b/.test(readFileSync('/proc/cpuinfo', 'utf8'))

/** Vector extensions are slow to emulate, so the emulated CPU is the oldest one with x86-64-v2. */
const accelerator = hasKvm ? ['-accel', 'kvm', '-cpu', 'host'] : ['-accel', 'tcg,thread=multi,tb-size=1024', '-cpu', 'Nehalem']

export class Qemu {
  readonly exited: Promise<unknown>
  readonly #child: ChildProcessByStdio<Writable, Readable, null>
  readonly #lines: AsyncIterator<string>

  private constructor(args: readonly string[], cwd: string) {
    const command = ['qemu-system-x86_64', ...accelerator, '-nodefaults', '-display', 'none', '-qmp', 'stdio', ...args]
    // The guest must not outlive a test that is killed.
    this.#child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command], { cwd, stdio: ['pipe', 'pipe', 'inherit'] })
    // `#execute` reports the exit.
    this.#child.stdin.on('error', () => undefined)
    this.exited = once(this.#child, 'exit')
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]()
  }

  static async start(args: readonly string[], cwd: string): Promise<Qemu> {
    const qemu = new Qemu(args, cwd)
    await qemu.#execute('qmp_capabilities')
    return qemu
  }

  /** Runs a monitor command that prints nothing if it succeeds, such as `savevm NAME`. */
  async monitor(command: string): Promise<void> {
    const output = await this.#execute('human-monitor-command', { 'command-line': command })
    if (output !== '') throw new Error(`QEMU rejected "${command}": ${String(output)}`)
  }

  /** Closes the disk properly. */
  async quit(): Promise<void> {
    this.#child.kill('SIGTERM')
    await this.exited
  }

  async kill(): Promise<void> {
    this.#child.kill('SIGKILL')
    await this.exited
  }

  async #execute(command: string, parameters: object = {}): Promise<unknown> {
    this.#child.stdin.write(`${JSON.stringify({ execute: command, arguments: parameters })}\n`)
    for (;;) {
      const { done, value } = await this.#lines.next()
      if (done) throw new Error('QEMU has exited')
      const message = JSON.parse(value) as { return?: unknown; error?: { desc: string } }
      if (message.error) throw new Error(`QEMU rejected ${command}: ${message.error.desc}`)
      if ('return' in message) return message.return
    }
  }
}
