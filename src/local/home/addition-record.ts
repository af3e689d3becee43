/**
 * Records a `node add` until it ends. If its process is killed, the same command then continues with the same nodes instead of adding more.
 */
import { join } from 'node:path'
import { readIfPresent, remove, writeFileAtomically } from '../../base/node/files.js'
import { entriesOf } from './entries.js'
import type { ClusterPaths } from './paths.js'
import type { Platform } from './platform.js'
import { parseRunRecord, type RunRecord } from './run-record.js'

const suffix = '.adding'

interface Stored extends RunRecord {
  readonly request: string
  readonly names: readonly string[]
}

export class AdditionRecord {
  readonly #paths: ClusterPaths
  readonly #platform: Platform
  readonly #request: string
  #file: string | undefined

  constructor(paths: ClusterPaths, platform: Platform, { role, count, settings }: { role: string; count: number; settings?: object }) {
    this.#paths = paths
    this.#platform = platform
    this.#request = JSON.stringify([role, count, settings ?? {}])
  }

  /** Takes over an interrupted addition with the same request, and returns its nodes. `existing` lists the nodes of cluster.json. */
  resume(existing: readonly string[]): string[] | undefined {
    for (const { file, request, names } of interrupted(this.#paths, this.#platform)) {
      if (!names.every((name) => existing.includes(name))) remove(file)
      else if (request === this.#request) return this.begin(names)
    }
    return undefined
  }

  /** Call it before the nodes are saved in cluster.json. Returns the names. */
  begin(names: readonly string[]): string[] {
    const { pid } = process
    const stored: Stored = { pid, start: this.#platform.startOf(pid) ?? '', request: this.#request, names }
    this.#file = join(this.#paths.run, `${names[0]}${suffix}`)
    writeFileAtomically(this.#file, JSON.stringify(stored))
    return [...names]
  }

  /** Unlike the other methods, this one does not need the cluster's lock. */
  end(): void {
    if (this.#file) remove(this.#file)
  }
}

/** `up` starts every node, which completes the interrupted additions. */
export function forgetInterruptedAdditions(paths: ClusterPaths, platform: Platform): void {
  for (const { file } of interrupted(paths, platform)) remove(file)
}

function interrupted({ run }: ClusterPaths, platform: Platform): (Stored & { readonly file: string })[] {
  return entriesOf(run)
    .filter((name) => name.endsWith(suffix))
    .flatMap((name) => {
      const file = join(run, name)
      const text = readIfPresent(file) ?? ''
      const owner = parseRunRecord(text)
      return owner && platform.startOf(owner.pid) !== owner.start ? [{ ...(JSON.parse(text) as Stored), file }] : []
    })
}
