/** A virtual machine with no outside network. The test reaches it over SSH, and a cable can connect it to one other guest. */
import { createHash } from 'node:crypto'
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { sh } from '../../../src/base/shell-word.js'
import { freePort } from '../../../src/base/testdata/free-ports.js'
import { must, type Run, run } from '../../support/programs.js'
import { hasKvm, Qemu } from './qemu.js'
import { commandTimeoutMs, eventually, timeoutScale } from './waiting.js'

export interface GuestSpec {
  readonly name: string
  /** The last number of the guest's address in 10.0.0.0/24. */
  readonly number: number
  readonly memoryMiB: number
  readonly runsDocker: boolean
  /** The name of the guest at the other end of the cable. */
  readonly peer?: string
  /** Writes the image of a second, read-only disk. */
  readonly writeDataDisk?: (file: string) => Promise<void>
}

export interface ShellOptions {
  readonly user?: string
  readonly input?: string | Uint8Array
}

export class Guest {
  readonly name: string
  readonly address: string
  readonly #spec: GuestSpec
  readonly #image: string
  #qemu: Qemu | undefined
  readonly #users = new Set<string>()

  /** `directory` holds the guest's disk, logs and sockets. */
  constructor(
    spec: GuestSpec,
    image: string,
    readonly directory: string,
  ) {
    this.name = spec.name
    this.address = `10.0.0.${spec.number}`
    this.#spec = spec
    this.#image = image
  }

  get qemu(): Qemu {
    if (!this.#qemu) throw new Error(`${this.name} is off`)
    return this.#qemu
  }

  /** Replaces the disk, including its snapshots, with a new copy of the image. */
  async createDisk(): Promise<void> {
    await must('qemu-img', ['create', '-f', 'qcow2', '-F', 'raw', '-b', join(this.#image, 'disk.img'), this.file('qcow2')])
    await this.#spec.writeDataDisk?.(this.file('data'))
  }

  /** Boots the guest or resumes it from a snapshot, and waits for SSH. */
  async start(snapshot?: string): Promise<void> {
    const { name, number, memoryMiB, writeDataDisk, peer = 'nobody' } = this.#spec
    const sshPort = await freePort()
    this.#writeSshConfig(sshPort)
    rmSync(this.file('cable'), { force: true })
    const args = [
      ['-smp', '2'],
      ['-m', String(memoryMiB)],
      ['-kernel', join(this.#image, 'vmlinuz')],
      ['-initrd', join(this.#image, 'initrd.img')],
      ['-append', this.#kernelParameters().join(' ')],
      ['-drive', `file=${name}.qcow2,if=virtio,cache=writeback`],
      writeDataDisk ? ['-drive', `file=${name}.data,if=virtio,format=raw,readonly=on`] : [],
      ['-serial', `file:${name}.console`],
      ['-device', 'virtio-rng-pci'],
      ['-netdev', `user,id=ssh,restrict=on,ipv6=off,hostfwd=tcp:127.0.0.1:${sshPort}-:22`],
      ['-device', 'virtio-net-pci,netdev=ssh'],
      ['-netdev', `dgram,id=cable,local.type=unix,local.path=${name}.cable,remote.type=unix,remote.path=${peer}.cable`],
      ['-device', `virtio-net-pci,netdev=cable,mac=52:54:00:00:00:${number}`],
      snapshot ? ['-loadvm', snapshot] : [],
    ]
    this.#qemu = await Qemu.start(args.flat(), this.directory)
    // An emulated kernel can panic while it patches its own code on a busy machine.
    const hasPanicked = () => readFileSync(this.file('console'), 'utf8').includes('Kernel panic')
    await eventually(async () => hasPanicked() || (await this.shell('true')))
    if (hasPanicked()) throw new Error(`the kernel of ${name} panicked. Read ${this.file('console')}, and run the suite again.`)
  }

  /** Loses everything that the guest has not written to its disk. */
  async cutPower(): Promise<void> {
    await this.#qemu?.kill()
    this.#qemu = undefined
    await this.#disconnect()
  }

  async shutDown(): Promise<void> {
    // The connection can close before the command returns.
    await this.attempt('systemctl poweroff')
    await this.qemu.exited
    await this.cutPower()
  }

  /** Runs a Bash script, and returns its output. It throws if a command fails. */
  async shell(script: string, options?: ShellOptions): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(script, options)
    if (code !== 0) throw new Error(`on ${this.name}, this script exited with ${code ?? 'a signal'}:\n${script}\n${stdout}${stderr}`)
    return stdout
  }

  async attempt(script: string, { user = 'root', input = '' }: ShellOptions = {}): Promise<Run> {
    this.#users.add(user)
    const log = (text: string) => appendFileSync(this.file('log'), text, { mode: 0o600 })
    log(`${new Date().toISOString()} ${user}$ ${script}\n`)
    const command = `set -eo pipefail; export QUORATE_TIMEOUT_SCALE=${timeoutScale}\n${script}`
    const result = await this.#ssh(['-l', user, this.name, command], input)
    log(result.stdout + result.stderr)
    return result
  }

  read(path: string): Promise<string> {
    return this.shell(sh`cat ${path}`)
  }

  /** Returns a local port that leads to `HOST:PORT` as the guest sees it, until the guest stops. */
  async forward(target: string): Promise<number> {
    const port = await freePort()
    const { code, stderr } = await this.#ssh(['-O', 'forward', '-L', `127.0.0.1:${port}:${target}`, this.name])
    if (code !== 0) throw new Error(`cannot forward a port to ${target} on ${this.name}: ${stderr}`)
    return port
  }

  file(extension: string): string {
    return join(this.directory, `${this.name}.${extension}`)
  }

  #kernelParameters(): string[] {
    return [
      'root=/dev/vda ro console=ttyS0 quiet net.ifnames=0',
      'ip=10.0.2.15:::255.255.255.0::eth0:none',
      `ip=${this.address}::10.0.0.1:255.255.255.0::eth1:none:10.0.0.1`,
      `systemd.hostname=${this.name}`,
      `systemd.machine_id=${createHash('md5').update(this.name).digest('hex')}`,
      ...(this.#spec.runsDocker ? [] : ['systemd.mask=docker.service systemd.mask=docker.socket']),
      // Page table isolation and random addresses both defeat the emulator's caches.
      ...(hasKvm ? [] : ['mitigations=off norandmaps systemd.default_timeout_start_sec=900']),
    ]
  }

  /** One connection for each user carries all commands, because a login takes seconds under emulation. */
  #writeSshConfig(port: number): void {
    const settings = [
      'HostName 127.0.0.1',
      `Port ${port}`,
      'User root',
      `IdentityFile "${join(this.#image, 'key')}"`,
      'IdentitiesOnly yes',
      'BatchMode yes',
      'StrictHostKeyChecking no',
      'UserKnownHostsFile /dev/null',
      'KexAlgorithms curve25519-sha256',
      'LogLevel ERROR',
      `ConnectTimeout ${10 * timeoutScale}`,
      'ControlMaster auto',
      `ControlPath ./${this.name}.%r.control`,
      'ControlPersist yes',
    ]
    writeFileSync(this.file('ssh'), `${settings.join('\n')}\n`)
  }

  #ssh(args: readonly string[], input: string | Uint8Array = ''): Promise<Run> {
    return run('ssh', ['-F', this.file('ssh'), ...args], { cwd: this.directory, input, timeoutMs: commandTimeoutMs })
  }

  async #disconnect(): Promise<void> {
    for (const user of this.#users) await this.#ssh(['-O', 'exit', '-l', user, this.name])
    this.#users.clear()
  }
}
