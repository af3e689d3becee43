// A Vitest reporter that sends each file's results to scripts/test.mjs. It uses the IPC channel, because tests also write to stdout.
import { DetachedProcesses } from './cpu-time.mjs'

/**
 * @typedef {{ name: string, status: string, detail?: string }} Result The detail is the text of a failure or the reason for a skip.
 * @typedef {import('../suites/records.mjs').Times} Times
 * @typedef {{ results: Result[], times: Record<string, Times>, filesDone: number, filesTotal: number }} Message
 */

const sampleIntervalMs = 2_000

function describeError(error) {
  const frames = (error.stacks ?? []).map(({ file, line, column }) => `    at ${file}:${line}:${column}`)
  const title = `${error.name ?? 'Error'}: ${error.message ?? error}`
  const trace = frames.length > 0 ? [title, ...frames] : [error.stack ?? title]
  return [...trace, error.diff, error.cause && `Caused by ${describeError(error.cause)}`].filter(Boolean).join('\n')
}

/** Returns the note of `skip()`, or the reason in the innermost title that has one, such as "(needs root)". */
function skipReason(test) {
  const inTitles = [
    ...test.fullName.matchAll(/\((?!skipped: no\))(?:skipped: ([^)]+)|([^()]*\b(?:skipped|needs?|root|PATH)\b[^)]*))\)/g),
  ].at(-1)
  return test.result().note ?? inTitles?.[1] ?? inTitles?.[2] ?? `see the conditions in ${test.module.relativeModuleId}`
}

export default class ResultsReporter {
  #filesDone = 0
  #filesTotal = 0
  /** The console output of each test, suite or file, by its ID. */
  #output = new Map()
  #detached = new DetachedProcesses()

  onTestRunStart(files) {
    this.#filesTotal = files.length
    setInterval(() => this.#detached.sample(), sampleIntervalMs).unref()
    return this.#send([])
  }

  onUserConsoleLog({ taskId, content }) {
    this.#output.set(taskId, (this.#output.get(taskId) ?? '') + content)
  }

  onTestModuleEnd(file) {
    const nameOf = (task) => (task === file ? file.relativeModuleId : `${file.relativeModuleId} > ${task.fullName}`)
    const failure = (task, errors) => ({
      name: nameOf(task),
      status: 'failed',
      detail: [...errors.map(describeError), this.#output.get(task.id) ?? ''].join('\n'),
    })
    // A file or a suite can fail without a failed test, for example in an import or a hook.
    const results = [file, ...file.children.allSuites()]
      .filter((task) => task.errors().length > 0)
      .map((task) => failure(task, task.errors()))
    const pattern = file.project.globalConfig.testNamePattern
    for (const test of file.children.allTests()) {
      const { state, errors = [] } = test.result()
      if (state === 'failed') results.push(failure(test, errors))
      else if (state === 'passed') results.push({ name: nameOf(test), status: state })
      else if (!pattern || pattern.test(test.fullName.replaceAll(' > ', ' ')))
        results.push({ name: nameOf(test), status: 'skipped', detail: skipReason(test) })
    }
    this.#filesDone++
    return this.#send(results, this.#timesOf(file))
  }

  /** A file that failed or was skipped has no representative time. */
  #timesOf(file) {
    const { times } = file.meta()
    if (!times || file.state() !== 'passed') return {}
    const cpu = times.cpu + this.#detached.cpuSeconds(file.moduleId)
    return { [file.relativeModuleId]: { wall: Number(times.wall.toFixed(2)), cpu: Number(cpu.toFixed(2)) } }
  }

  onTestRunEnd(_files, errors) {
    return this.#send(
      errors.map((error) => ({
        name: `unhandled error in ${error.VITEST_TEST_PATH ?? 'vitest'}`,
        status: 'failed',
        detail: describeError(error),
      })),
    )
  }

  /** @param {Result[]} results */
  #send(results, times = {}) {
    return new Promise((resolve) => process.send({ results, times, filesDone: this.#filesDone, filesTotal: this.#filesTotal }, resolve))
  }
}
