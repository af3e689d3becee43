/** Describes the other side of each comparison, which every benchmark records in the column "Upstream". */
import { type KindRow, kindRows, oneNodeTargets } from '../kind/rows.js'

export interface Peer {
  readonly heading: string
  /** The required ratio to this peer, by the name of the figure. */
  readonly targets?: ReadonlyMap<string, number>
}

const kindTargets = new Map(Object.entries(oneNodeTargets).map(([key, target]) => [kindRows[key as KindRow][0], target]))

const peers: Readonly<Record<string, Peer>> = {
  kind: { heading: 'kind', targets: kindTargets },
  'kind-ha': { heading: 'kind' },
}

export function peerOf(benchmark: string): Peer {
  return peers[benchmark] ?? { heading: 'Upstream' }
}
