/**
 * Suspends a process of a cluster and its descendants with SIGSTOP. A file in run/ lists them, one run record a line, so that a later
 * command finds them even if the first process has died, and never signals another process that has reused a PID.
 */
import { readIfPresent, remove, writeFileAtomically } from '../../base/node/files.js'
import type { ClusterPaths } from './paths.js'
import type { Platform } from './platform.js'
import { childrenOf, listProcesses } from './process-tree.js'
import { parseRunRecord, type RunRecord } from './run-record.js'

export class PausedProcesses {
  readonly #paths: ClusterPaths
  readonly #platform: Platform

  constructor(paths: ClusterPaths, platform: Platform) {
    this.#paths = paths
    this.#platform = platform
  }

  /** Returns the suspended processes that still exist, parents first. */
  list(name: string): RunRecord[] {
    const lines = readIfPresent(this.#paths.paused(name))?.split('\n') ?? []
    return lines.flatMap((line) => parseRunRecord(line) ?? []).filter(({ pid, start }) => this.#platform.startOf(pid) === start)
  }

  /** Suspends one generation at a time. A suspended parent cannot start a child that the next listing would miss. */
  suspend(name: string, root: number): void {
    const known = new Set<number>()
    const records: RunRecord[] = []
    for (let generation = [root]; generation.length > 0; generation = childrenOf(known, listProcesses())) {
      for (const pid of generation) {
        known.add(pid)
        const start = this.#platform.startOf(pid)
        if (start !== undefined) records.push({ pid, start })
      }
      // The file is written first, so that an interrupted command leaves nothing that `resume` cannot find.
      writeFileAtomically(this.#paths.paused(name), records.map((record) => `${JSON.stringify(record)}\n`).join(''))
      for (const pid of generation) this.#platform.suspend(pid)
    }
  }

  /** Continues children first, so that no parent finds its child stopped. */
  resume(name: string): void {
    for (const { pid } of this.list(name).reverse()) this.#platform.resume(pid)
    remove(this.#paths.paused(name))
  }

  /** Kills the suspended processes. Unlike running ones, they cannot notice that their parent has died. */
  kill(name: string): void {
    for (const { pid } of this.list(name)) this.#platform.kill(pid)
    remove(this.#paths.paused(name))
  }
}
