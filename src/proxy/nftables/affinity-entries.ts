/** Reads the session affinity entries of a table, so that they survive its replacement. */
import type { IpFamily } from '../../api/ip.js'
import type { RunProgram } from '../program.js'
import { dialectOf, tableName } from './base.js'

/** Elements of the set `affinity`: "CLIENT . ENDPOINT timeout SECONDSs expires SECONDSs". */
export type AffinityEntries = readonly string[]

interface SetOutput {
  readonly nftables: readonly { readonly set?: { readonly elem?: readonly unknown[] } }[]
}

/** Returns an empty list if the table is missing or unreadable. */
export async function readAffinityEntries(run: RunProgram, family: IpFamily): Promise<AffinityEntries> {
  const output = await run('nft', ['-j', 'list', 'set', dialectOf(family).ip, tableName, 'affinity']).catch(() => '')
  if (output === '') return []
  return (JSON.parse(output) as SetOutput).nftables.flatMap(({ set }) => set?.elem ?? []).flatMap(elementOf)
}

interface Remembered {
  readonly elem?: {
    readonly val?: { readonly concat?: readonly unknown[] }
    readonly timeout?: unknown
    readonly expires?: unknown
  }
}

/** Skips an element without a timeout, which would never expire. */
function elementOf(element: unknown): string[] {
  const { val, timeout, expires } = (element as Remembered).elem ?? {}
  if (!val?.concat || typeof timeout !== 'number' || typeof expires !== 'number' || expires <= 0) return []
  return [`${val.concat.join(' . ')} timeout ${timeout}s expires ${expires}s`]
}
