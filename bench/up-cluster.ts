/** A cluster of `quorate up` for a benchmark. Requests go through its load balancer. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import type { ClientHttp2Session } from 'node:http2'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { parse } from 'yaml'
import { Cluster } from './cluster.js'
import { connectWithClientGoWindows } from './http2-windows.js'
import { clock, command } from './processes.js'

const exec = promisify(execFile)

interface Kubeconfig {
  clusters: { cluster: { server: string; 'certificate-authority-data': string } }[]
  users: { user: { 'client-certificate-data': string; 'client-key-data': string } }[]
}

export class UpCluster extends Cluster {
  readonly #env: Record<string, string>
  readonly #home = mkdtempSync(join(tmpdir(), 'quorate-bench-up-'))
  readonly #name: string
  readonly #entry: string
  readonly #flags: readonly string[]

  /** `entry` is the path of a build's bin/quorate.js, and `flags` are additional flags for `start`. */
  constructor(name: string, entry: string = command, flags: readonly string[] = []) {
    super()
    this.#entry = entry
    this.#flags = flags
    this.#name = name
    this.#env = { ...process.env, QUORATE_HOME: this.#home, KUBECONFIG: join(this.#home, 'kubeconfig') } as Record<string, string>
  }

  async quorate(...args: string[]): Promise<string> {
    const { stdout } = await exec(process.execPath, [this.#entry, ...args], { env: this.#env, maxBuffer: 2 ** 26 })
    return stdout
  }

  /** Starts the cluster and waits until its nodes are Ready. */
  async up(...flags: string[]): Promise<void> {
    await this.quorate('up', this.#name, '--api-port=0', ...flags)
  }

  async start(controlPlanes: number): Promise<number> {
    const startedAtMs = clock.monotonic()
    await this.up(`--control-planes=${controlPlanes}`, '--workers=0', ...this.#flags)
    return startedAtMs
  }

  async pids(): Promise<number[]> {
    const status = JSON.parse(await this.quorate('status', this.#name, '-o', 'json')) as { processes: { pid?: number }[] }
    return status.processes.flatMap(({ pid }) => pid ?? [])
  }

  protected async destroy(): Promise<void> {
    await this.quorate('delete', this.#name)
    rmSync(this.#home, { recursive: true, force: true })
  }

  protected connect(): ClientHttp2Session {
    const config = parse(readFileSync(this.#env['KUBECONFIG'] as string, 'utf8')) as Kubeconfig
    const decode = (text: string | undefined) => Buffer.from(text ?? '', 'base64')
    const user = config.users[0]?.user
    return connectWithClientGoWindows(config.clusters[0]?.cluster.server ?? '', {
      ca: decode(config.clusters[0]?.cluster['certificate-authority-data']),
      cert: decode(user?.['client-certificate-data']),
      key: decode(user?.['client-key-data']),
    })
  }
}
