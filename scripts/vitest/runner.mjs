// Runs in each Vitest worker. It loads test files from the bundle of bundle-tests.mjs, and measures each file.
import { inject, TestRunner } from 'vitest'
import { fileVariable, ownCpuSeconds } from './cpu-time.mjs'

export default class MeasuringRunner extends TestRunner {
  #start = { wall: 0, cpu: 0 }

  /** @type {TestRunner['importFile']} */
  async importFile(file, source) {
    const bundle = inject('bundle')
    if (!bundle) return super.importFile(file, source)
    const { loaders } = await import(bundle)
    return loaders[file]()
  }

  /** @type {(files: string[]) => void} */
  onBeforeCollect([file]) {
    process.env[fileVariable] = file
    this.#start = { wall: process.uptime(), cpu: ownCpuSeconds() }
  }

  /** @type {TestRunner['onAfterRunSuite']} */
  onAfterRunSuite(suite) {
    if (suite === suite.file) suite.meta.times = { wall: process.uptime() - this.#start.wall, cpu: ownCpuSeconds() - this.#start.cpu }
    return super.onAfterRunSuite(suite)
  }
}
