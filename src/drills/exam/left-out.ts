/** Finds the parts of the curriculum that an exam's score says nothing about. */
import type { LocalCluster } from '../../local/cluster.js'
import { curriculum } from '../curriculum.js'
import type { Drill } from '../drill.js'
import { drills } from '../drills.js'
import { upCommandFor, whyUnfit } from '../fit.js'

/** The drills that an exam can include on some cluster. */
export const examDrills: readonly Drill[] = drills.filter(({ needsEmptyHosts }) => !needsEmptyHosts)

export interface LeftOut {
  /** The topics with drills that cannot run on the cluster. `unfit` counts those, and `total` all drills of the topic. */
  readonly unfitTopics: readonly { readonly topic: string; readonly unfit: number; readonly total: number }[]
  /** The commands that create clusters for those drills, each with the number that it adds. The one that adds the most comes first. */
  readonly clusters: readonly { readonly command: string; readonly drills: number }[]
  /** The topics that had no task, although the cluster can run one. */
  readonly unchosenTopics: readonly string[]
}

/** `tasks` has the IDs of the exam's drills. */
export function leftOutOf(cluster: LocalCluster, tasks: readonly string[]): LeftOut {
  const unfit = examDrills.filter((drill) => whyUnfit(drill, cluster))
  const topics = curriculum.map(({ topic, ids }) => {
    const count = (some: readonly Drill[]): number => some.filter(({ id }) => ids.includes(id)).length
    return { topic, unfit: count(unfit), total: count(examDrills), hasTask: tasks.some((id) => ids.includes(id)) }
  })
  const commands = unfit.map(upCommandFor)
  return {
    unfitTopics: topics.filter((each) => each.unfit > 0).map(({ hasTask: _, ...counts }) => counts),
    clusters: [...new Set(commands)]
      .map((command) => ({ command, drills: commands.filter((each) => each === command).length }))
      .sort((a, b) => b.drills - a.drills),
    unchosenTopics: topics.filter((each) => !each.hasTask && each.unfit < each.total).map(({ topic }) => topic),
  }
}
