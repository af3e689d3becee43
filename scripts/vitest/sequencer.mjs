// Applies order.mjs to the files of each Vitest project.
import { posix } from 'node:path'
import { BaseSequencer } from 'vitest/node'
import { publishedTimes } from '../suites/records.mjs'
import { balancedOrder } from './order.mjs'

export class RecordedSequencer extends BaseSequencer {
  /** @type {BaseSequencer['sort']} */
  async sort(specifications) {
    const times = publishedTimes()
    // A file without a record keeps Vitest's order, which is by size.
    const files = (await super.sort(specifications)).map((specification) => ({
      specification,
      ...(times[posix.relative(this.ctx.config.root, specification.moduleId)] ?? { wall: 0, cpu: 0 }),
    }))
    // Vitest starts a new worker whenever the project changes.
    return [...new Set(files.map(({ specification }) => specification.project))].flatMap((project) => {
      const own = files.filter(({ specification }) => specification.project === project)
      return balancedOrder(own, project.config.maxWorkers ?? this.ctx.config.maxWorkers).map(({ specification }) => specification)
    })
  }
}
