// Runs in each Vitest worker. It loads test files from the bundle of bundle-tests.mjs, and measures each file.
import { pathToFileURL } from 'node:url'
import { inject, TestRunner } from 'vitest'
import { fileVariable, ownCpuSeconds } from './cpu-time.mjs'

/**
 * Replaces the bundle's URL with its path in stack traces. Vitest does not decode a URL, so a space in it would hide the source map.
 * @param {import('vitest').RunnerTask} task
 */
function decodeStacks({ result }) {
  const bundle = inject('bundle')
  if (!bundle) return
  for (const error of result?.errors ?? [])
    if (typeof error.stack === 'string') error.stack = error.stack.replaceAll(pathToFileURL(bundle).href, () => bundle)
}

export default class MeasuringRunner extends TestRunner {
  #start = { wall: 0, cpu: 0 }

  /** @type {TestRunner['importFile']} */
  async importFile(file, source) {
    const bundle = inject('bundle')
    const load = bundle && (await import(bundle)).loaders[file]
    return load ? load() : super.importFile(file, source)
  }

  /** @type {(files: string[]) => void} */
  onBeforeCollect([file]) {
    process.env[fileVariable] = file
    this.#start = { wall: process.uptime(), cpu: ownCpuSeconds() }
  }

  /** @type {TestRunner['onAfterRunTask']} */
  onAfterRunTask(test) {
    decodeStacks(test)
    return super.onAfterRunTask(test)
  }

  /** @type {TestRunner['onAfterRunSuite']} */
  onAfterRunSuite(suite) {
    decodeStacks(suite)
    if (suite === suite.file) suite.meta.times = { wall: process.uptime() - this.#start.wall, cpu: ownCpuSeconds() - this.#start.cpu }
    return super.onAfterRunSuite(suite)
  }
}
