// The first failure ends a mutant's run, so the tables must come before the scenarios, which take seconds.
import { relative } from 'node:path'
import { BaseSequencer } from 'vitest/node'

/** Holds the first known duration of each file. Later runs select only some tests, and end early. */
const durations = new Map()

export class QuickestFirst extends BaseSequencer {
  /** @type {BaseSequencer['sort']} */
  async sort(files) {
    const { cache, config } = this.ctx
    const keyOf = ({ project, moduleId }) => `${project.name}:${relative(config.root, moduleId)}`
    for (const key of files.map(keyOf)) durations.set(key, durations.get(key) ?? cache.getFileTestResults(key)?.duration)
    return files.toSorted((a, b) => (durations.get(keyOf(a)) ?? 0) - (durations.get(keyOf(b)) ?? 0))
  }
}
