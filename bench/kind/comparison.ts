/** Lets kind and Quorate's compact nodes take turns in one engine. */
import { Cgroups } from '../../src/local/linux/namespaces/cgroups.js'
import { stateDirectory } from '../../test/support/engine/engine.js'
import { takeTurns } from '../comparison.js'
import { figure, median } from '../processes.js'
import type { Figures } from '../report.js'
import { check } from '../requirements.js'
import { record } from '../results/record.js'
import { setting } from '../settings.js'
import { type Side, withPeer } from './peer.js'
import { kindRound } from './round.js'
import { type KindRow, kindRows, type Targets } from './rows.js'

export function compareWithKind(controlPlanes: number, targets: Targets = {}): Promise<void> {
  const idleSeconds = setting('IDLE_SECONDS', 60)
  return withPeer(controlPlanes, async (_, tools) => {
    const groups = new Cgroups(stateDirectory('docker'))
    for (const [side, tool] of Object.entries(tools)) {
      console.error(`${side}: filling the caches`)
      await kindRound(tool, groups, 0)
    }
    const results = await takeTurns(kindRows, {
      Quorate: () => kindRound(tools.Quorate, groups, idleSeconds),
      kind: () => kindRound(tools.kind, groups, idleSeconds),
    })
    reportRatios(results, targets)
  })
}

function reportRatios(results: Record<Side, Figures<KindRow>[]>, targets: Targets): void {
  for (const key of Object.keys(kindRows) as KindRow[]) {
    const [name, unit] = kindRows[key]
    const own = results.Quorate.map((figures) => figures[key])
    const peer = results.kind.map((figures) => figures[key])
    record(name, own, unit)
    record(name, peer, unit, 'Upstream')
    figure(`${name}, Quorate`, median(own), unit)
    figure(`${name}, kind`, median(peer), unit)
    const ratio = median(peer) / median(own)
    const target = targets[key]
    if (target) check(`${name}, ratio`, ratio, 'times', 'at least', target)
    else figure(`${name}, ratio`, ratio, 'times')
  }
}
