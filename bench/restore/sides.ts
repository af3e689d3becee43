/** The commands of the `restore` benchmark. Each cluster has one compact node, or one node of kind. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Tool } from '../kind/round.js'
import { must, type RunOptions } from '../../test/support/programs.js'
import { clock, secondsSince } from '../processes.js'
import { queryStack, setUpStack } from './stack.js'

export interface Timed {
  readonly seconds: number
  /** The peak resident memory of the command's own process. */
  readonly memoryMiB: number
}

const name = 'bench'
const compactNode = ['--driver=docker', '--control-plane=compact', '--control-planes=1', '--workers=0']

export class Sides {
  readonly #directory: string
  readonly #images: string
  readonly #kind: Tool
  readonly #options: RunOptions

  /** `images` is the archive of the stack. */
  constructor(directory: string, images: string, kind: Tool) {
    this.#directory = directory
    this.#images = images
    this.#kind = kind
    const env = { ...kind.env, QUORATE_HOME: directory, KUBECONFIG: join(directory, 'kubeconfig'), KUBECACHEDIR: directory }
    this.#options = { env, timeoutMs: 30 * 60_000 }
  }

  /** Creates a cluster, sets up the stack unless `rows` is 0, and returns the figures of `save`. */
  prepare(file: string, rows: number): Promise<Timed> {
    return this.#withCleanUp(async () => {
      await this.#quorate('up', name, ...compactNode)
      if (rows > 0) await this.#quorate('load', this.#images)
      if (rows > 0) await setUpStack(rows, this.#options)
      return this.#quorate('save', name, file)
    })
  }

  create(): Promise<Timed> {
    return this.#withCleanUp(() => this.#quorate('up', name, ...compactNode))
  }

  /** The time includes the query, unless `rows` is 0. */
  restore(file: string, rows: number): Promise<Timed> {
    return this.#withCleanUp(async () => {
      const startedAtMs = clock.monotonic()
      const { memoryMiB } = await this.#quorate('up', name, `--restore=${file}`)
      if (rows > 0) await queryStack(rows, this.#options)
      return { seconds: secondsSince(startedAtMs), memoryMiB }
    })
  }

  /** Returns the seconds in which kind creates a cluster, sets up the stack and answers the query. */
  async setUpWithKind(rows: number): Promise<number> {
    const config = join(this.#directory, 'kind.yaml')
    writeFileSync(config, JSON.stringify({ apiVersion: 'kind.x-k8s.io/v1alpha4', kind: 'Cluster', ...this.#kind.config }))
    const kind = (...args: string[]): Promise<string> => must('kind', [...args, '--name', name], this.#options)
    const startedAtMs = clock.monotonic()
    try {
      await kind('create', 'cluster', '--config', config)
      await kind('load', 'image-archive', this.#images)
      await setUpStack(rows, this.#options)
      await queryStack(rows, this.#options)
      return secondsSince(startedAtMs)
    } finally {
      await kind('delete', 'cluster')
    }
  }

  async #withCleanUp<T>(act: () => Promise<T>): Promise<T> {
    try {
      return await act()
    } finally {
      await this.#quorate('delete', name)
    }
  }

  async #quorate(...args: string[]): Promise<Timed> {
    const [hook, peak] = [join(this.#directory, 'peak.cjs'), join(this.#directory, 'peak')]
    writeFileSync(
      hook,
      `process.on('exit', () => require('fs').writeFileSync(${JSON.stringify(peak)}, String(process.resourceUsage().maxRSS)))`,
    )
    const startedAtMs = clock.monotonic()
    await must(process.execPath, ['--require', hook, 'bin/quorate.js', ...args], this.#options)
    return { seconds: secondsSince(startedAtMs), memoryMiB: Number(readFileSync(peak, 'utf8')) / 1024 }
  }
}
