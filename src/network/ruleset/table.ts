/** Writes the ruleset to the kernel. It writes only the changes, unless the kernel's state is unknown. */
import { CommandError, type NetworkHost } from '../host/host.js'
import { renderChange, renderRemoval, tableName } from './render.js'
import type { Ruleset } from './ruleset.js'

export class Table {
  readonly #host: NetworkHost
  readonly #ruleset: Ruleset
  readonly #base: string
  #isKnown = false

  constructor(host: NetworkHost, ruleset: Ruleset, base: string) {
    this.#host = host
    this.#ruleset = ruleset
    this.#base = base
  }

  /** Returns the kind of write that it made. After a failure, the next write replaces the whole table. */
  async write(): Promise<'nothing' | 'change' | 'whole'> {
    const change = this.#isKnown ? this.#ruleset.take() : this.#ruleset.takeWhole()
    if (!change) return 'nothing'
    this.#isKnown = false
    await this.#host.run('nft', ['-f', '-'], renderChange(change, this.#base))
    this.#isKnown = true
    return change.whole ? 'whole' : 'change'
  }

  /** Checks that the table still exists, because an administrator may have flushed the host's ruleset. */
  async check(): Promise<void> {
    try {
      const listed = JSON.parse(await this.#host.run('nft', ['-j', 'list', 'tables', 'inet'])) as {
        nftables: { table?: { name: string } }[]
      }
      if (!listed.nftables.some(({ table }) => table?.name === tableName)) this.#isKnown = false
    } catch (error) {
      if (!(error instanceof CommandError)) throw error
      this.#isKnown = false
    }
  }
}

export async function removeTable(host: NetworkHost): Promise<void> {
  await host.run('nft', ['-f', '-'], renderRemoval())
}
