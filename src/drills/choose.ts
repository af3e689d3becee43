import { QuorateError } from '../base/errors.js'
import type { Random } from '../base/random.js'
import type { LocalCluster } from '../local/cluster.js'
import type { Area, Domain, Drill, Level } from './drill.js'
import { drills } from './drills.js'
import { whyUnfit } from './fit.js'

export interface DrillFilter {
  readonly id?: string | undefined
  readonly area?: Area | undefined
  readonly domain?: Domain | undefined
  readonly level?: Level | undefined
}

export interface Choice {
  readonly done: ReadonlySet<string>
  readonly cluster: LocalCluster
  readonly random: Random
}

/** Chooses a matching drill that can run on the cluster, preferring one that is not completed. Throws QuorateError if there is none. */
export function chooseDrill({ id, area, domain, level }: DrillFilter, { done, cluster, random }: Choice): Drill {
  if (id !== undefined) {
    const found = drills.find((drill) => drill.id === id)
    if (found) return found
    throw new QuorateError('BadUsage', `drill ${JSON.stringify(id)} does not exist`, {
      remedy: 'Run `quorate drill list` to see the available drills.',
    })
  }
  const fit = drills
    .filter(
      (drill) => (area ?? drill.area) === drill.area && (domain ?? drill.domain) === drill.domain && (level ?? drill.level) === drill.level,
    )
    .filter((drill) => !drill.needsEmptyHosts && !whyUnfit(drill, cluster))
  const left = fit.filter((drill) => !done.has(drill.id))
  const from = left.length > 0 ? left : fit
  const chosen = from[Math.floor(random.next() * from.length)]
  if (chosen) return chosen
  throw new QuorateError('BadUsage', 'no drill with that area, domain and level can run on this cluster', {
    remedy: 'Run `quorate drill list` to see the available drills.',
  })
}
