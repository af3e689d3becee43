// The first failure ends a mutant's run, so the tables must come before the scenarios, which take seconds.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { BaseSequencer } from 'vitest/node'

/** @type {(vitest: import('vitest/node').Vitest) => string} The workers of a run share Stryker's copy of the project. */
const durationsPath = ({ config }) => join(config.root, 'test-durations.json')

/** Records the durations of Stryker's first run. Vitest's own cache holds those of the last mutant, whose tests ended early. */
export class DurationRecorder {
  /** @type {import('vitest/node').Vitest} */
  #vitest

  /** @param {import('vitest/node').Vitest} vitest */
  onInit(vitest) {
    this.#vitest = vitest
  }

  /** @param {readonly import('vitest/node').TestModule[]} files */
  onTestRunEnd(files) {
    const path = durationsPath(this.#vitest)
    if (existsSync(path)) return
    writeFileSync(path, JSON.stringify(Object.fromEntries(files.map((file) => [file.moduleId, file.diagnostic().duration]))))
  }
}

export class QuickestFirst extends BaseSequencer {
  /** @type {BaseSequencer['sort']} */
  async sort(files) {
    const path = durationsPath(this.ctx)
    if (!existsSync(path)) return files
    const durations = JSON.parse(readFileSync(path, 'utf8'))
    return files.toSorted((a, b) => durations[a.moduleId] - durations[b.moduleId])
  }
}
