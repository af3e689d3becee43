/** Describes the other side of each comparison, which every benchmark records in the column "Upstream". */
import { type KindRow, kindRows, oneNodeTargets } from '../kind/rows.js'
import { standing } from '../outages/rule.js'
import type { Rounds } from './format.js'
import { stackRows, stackTarget } from '../restore/rows.js'

export interface Peer {
  readonly heading: string
  /** The required ratio to this peer, by the name of the figure. */
  readonly targets?: ReadonlyMap<string, number>
  /** Compares the rounds in a word, which replaces the ratio where a figure can be zero. */
  readonly standing?: (rounds: Rounds, peer: Rounds) => string
}

const kindTargets = new Map(Object.entries(oneNodeTargets).map(([key, target]) => [kindRows[key as KindRow][0], target]))

const peers: Readonly<Record<string, Peer>> = {
  kind: { heading: 'kind', targets: kindTargets },
  'kind-ha': { heading: 'kind' },
  restore: { heading: 'kind', targets: new Map([[stackRows.query[0], stackTarget]]) },
  outages: { heading: 'Upstream', standing },
}

export function peerOf(benchmark: string): Peer {
  return peers[benchmark] ?? { heading: 'Upstream' }
}
