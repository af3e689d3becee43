/** Empty stock hosts, driven through the same commands that a user would run. */
import { join } from 'node:path'
import { realClock } from '../../../src/base/real-clock.js'
import { fabricDirectory } from '../../../src/local/providers/hosts/lab-state.js'
import { Fabric } from '../../../src/local/linux/namespaces/fabric.js'
import { clusterPaths } from '../../../src/local/home/paths.js'
import { root } from '../../docs/pages.js'
import { type Run, run } from '../../support/programs.js'

export const controlPlanes = ['cp-1', 'cp-2', 'cp-3'] as const
export const worker = 'worker-1'
export const nodes = [...controlPlanes, worker] as const

const cluster = 'stock'
const timeoutMs = 15 * 60_000

export interface ShellOptions {
  readonly env?: Readonly<Record<string, string>>
  readonly input?: string | Uint8Array
}

export class Lab {
  readonly #home: string
  readonly #signal: AbortSignal

  /** After the signal, every command but `delete` throws. */
  constructor(home: string, signal: AbortSignal) {
    this.#home = home
    this.#signal = signal
  }

  async up(hostRoot: string): Promise<void> {
    const size = [`--control-planes=${controlPlanes.length}`, '--workers=1']
    succeeded('up', await this.#quorate(['up', cluster, '--runtime=hosts', '--no-init', `--host-root=${hostRoot}`, ...size]))
  }

  /** Leaves the hosts only each other and DNS, so that the cluster cannot depend on an image registry. */
  async cutEgress(): Promise<void> {
    await new Fabric({ dir: fabricDirectory(clusterPaths(this.#home, cluster)), clock: realClock() }).ip(['route delete default'])
  }

  async kill(node: string): Promise<void> {
    succeeded('kill', await this.#quorate(['kill', node, '-c', cluster]))
  }

  async delete(): Promise<void> {
    succeeded('delete', await this.#quorate(['delete', cluster]))
  }

  /** Runs a script in a root shell, which stops at the first command that fails. */
  attempt(node: string, script: string, { env = {}, input }: ShellOptions = {}): Promise<Run> {
    const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`)
    return this.#quorate(['ssh', node, '-c', cluster, '--', 'env', ...variables, 'bash', '-eo', 'pipefail', '-c', script], input)
  }

  /** Like `attempt`, but returns the output and throws if the script fails. */
  async shell(node: string, script: string, options?: ShellOptions): Promise<string> {
    return succeeded(`${node}: ${script}`, await this.attempt(node, script, options))
  }

  #quorate(args: readonly string[], input: string | Uint8Array = ''): Promise<Run> {
    if (args[0] !== 'delete') this.#signal.throwIfAborted()
    const env = { QUORATE_HOME: this.#home, KUBECONFIG: join(this.#home, 'kubeconfig') }
    return run(process.execPath, [join(root, 'bin/quorate.js'), ...args], { env, input, timeoutMs })
  }
}

function succeeded(command: string, { code, stdout, stderr }: Run): string {
  if (code !== 0) throw new Error(`${command}\nexited with ${code ?? 'a signal'}\n${stdout}${stderr}`)
  return stdout
}
