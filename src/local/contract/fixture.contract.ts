/** The cluster on which the tests of ../cluster.contract.ts run, and the steps that they share. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import type { Client } from '../../client/client.js'
import type { Runtime } from '../capabilities.js'
import type { LocalCluster } from '../cluster.js'
import { findCluster, openCluster, removeCluster, upCluster } from '../clusters.js'
import type { Progress, ProviderOptions } from '../config/options.js'
import type { LocalContext } from '../context.js'
import { thisPlatform } from '../home/platform.js'
import { listClusters } from '../list.js'
import { exportLogs } from '../logs/export-logs.js'
import type { UpOutcome } from '../providers/provider.js'
import type { NodeStatus } from '../status/probes.js'

/** The options of `up` that select the implementation. */
export type ContractOptions = Partial<Omit<ProviderOptions, 'name' | 'controlPlanes' | 'workers'>> & { readonly runtime: Runtime }

export const name = 'contract'
export const waitMs = 300_000
export const progress: Progress = { working: () => undefined, done: () => undefined }

/** Retries a check until it passes, and returns its result. */
export function eventually<T>(check: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(check, { timeout: 90_000, interval: 200 })
}

/** Expects an error with this code and a next step, whether the call throws or rejects. */
export async function expectError(code: string, call: () => unknown): Promise<void> {
  await expect(Promise.resolve().then(call)).rejects.toMatchObject({ code, remedy: expect.any(String) })
}

/** A cluster with one control plane node and one worker, in a temporary home. */
export class Fixture {
  readonly name: string
  readonly #options: ContractOptions
  #context: LocalContext | undefined

  constructor(options: ContractOptions, cluster = name) {
    this.name = cluster
    this.#options = options
  }

  /** The first use creates the home, so that a skipped suite leaves nothing behind. */
  get context(): LocalContext {
    return (this.#context ??= temporaryContext())
  }

  /** Each use opens the cluster again, as each command does. */
  get cluster(): LocalCluster {
    return openCluster(this.context, this.name)
  }

  get controlPlane(): string {
    return this.cluster.controlPlanes[0] ?? ''
  }

  get worker(): string {
    return this.cluster.workers[0] ?? ''
  }

  path(...parts: readonly string[]): string {
    return join(this.context.home, ...parts)
  }

  up(changes: Partial<ProviderOptions> = {}): Promise<UpOutcome> {
    return upCluster(this.context, {
      name: this.name,
      controlPlanes: 1,
      workers: 1,
      store: undefined,
      apiPort: 0,
      kubeconfig: undefined,
      offline: false,
      init: true,
      hostRoot: undefined,
      waitMs,
      progress,
      signal: new AbortController().signal,
      ...this.#options,
      ...changes,
    })
  }

  /** Exports the logs to a directory that outlasts the cluster, and prints its path. */
  async keepLogs(): Promise<void> {
    const cluster = findCluster(this.context, this.name)
    if (!cluster) return
    const directory = mkdtempSync(join(tmpdir(), 'quorate-contract-logs-'))
    await exportLogs(cluster, directory)
    process.stderr.write(`The cluster's logs are in ${directory}.\n`)
  }

  async remove(): Promise<void> {
    await removeCluster(this.context, this.name)
    rmSync(this.context.home, { recursive: true })
  }

  async withClient<T>(use: (client: Client) => Promise<T>): Promise<T> {
    const { client } = this.cluster.connect()
    try {
      return await use(client)
    } finally {
      await client.close()
    }
  }

  async nodeStatus(node: string): Promise<NodeStatus> {
    const found = (await this.cluster.status()).nodes.find((each) => each.name === node)
    return found ?? expect.unreachable(`the status has no node ${node}`)
  }

  async listedState(): Promise<string | undefined> {
    return (await listClusters(this.context))[0]?.state
  }

  async logOf(target: string, tail?: number): Promise<string> {
    const parts: string[] = []
    await this.cluster.logs({ target, tail, follow: false, signal: new AbortController().signal, write: (text) => parts.push(text) })
    return parts.join('')
  }

  untilHealthy(): Promise<void> {
    return eventually(async () => {
      const status = await this.cluster.status()
      expect(status).toMatchObject({ state: 'Running', apiAnswers: true })
      expect([...status.nodes, ...status.components].filter(({ ready }) => !ready)).toEqual([])
    })
  }
}

function temporaryContext(): LocalContext {
  const home = mkdtempSync(join(tmpdir(), 'quorate-contract-'))
  return {
    home,
    platform: thisPlatform(),
    clock: realClock(),
    launcher: { node: process.execPath, entry: fileURLToPath(new URL('../../../bin/quorate.js', import.meta.url)) },
    kubeconfigVariable: join(home, 'kubeconfig'),
  }
}
