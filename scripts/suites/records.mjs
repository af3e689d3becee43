// Stores the times of test files and the results of suites. Runs write only to .results/, which git ignores. `make record` publishes
// them in test/records/, from which the order of tests, the rotation and the tables in the docs are derived.
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

/**
 * @typedef {{ wall: number, cpu: number }} Times The seconds that a test file took.
 *
 * @typedef {object} RunResult The result of a stage of the release check, or of a rotating suite.
 * @property {string} build The build ID.
 * @property {boolean} passed
 * @property {string} finishedAt
 * @property {number} seconds
 * @property {number} skipped The number of skipped tests.
 */

const root = join(import.meta.dirname, '../..')
export const resultsDirectory = join(root, '.results')
const buildsDirectory = join(resultsDirectory, 'builds')
const localTimesFile = join(resultsDirectory, 'times.json')
const publishedTimesFile = join(root, 'test/records/times.json')
const publishedResultsFile = join(root, 'test/records/results.json')

/** The order of shorter files makes no difference. */
const publishedSecondsMin = 2

/** @type {(file: string) => Record<string, any>} */
function read(file) {
  try {
    return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {}
  } catch (cause) {
    throw new Error(`Cannot read ${file}: ${cause.message}. Repair or delete the file.`, { cause })
  }
}

/**
 * Writes one entry on each line, for short diffs. A kill leaves either the old file or the new one.
 * @type {(file: string, entries: Record<string, object>) => void}
 */
function write(file, entries) {
  const lines = Object.entries(entries).map(([key, value]) => `  ${JSON.stringify(key)}: ${JSON.stringify(value)}`)
  const temporary = `${file}.${process.pid}`
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(temporary, `{\n${lines.sort().join(',\n')}\n}\n`, { flush: true })
  renameSync(temporary, file)
}

/** @type {() => Record<string, Times>} */
export const publishedTimes = () => read(publishedTimesFile)

/** @type {() => Record<string, RunResult>} */
export const publishedResults = () => read(publishedResultsFile)

/** @type {(times: Record<string, Times>) => void} */
export function saveTimes(times) {
  write(localTimesFile, { ...read(localTimesFile), ...times })
}

/**
 * Returns the directory with the results and logs of a build.
 * @type {(build: string) => string}
 */
export const buildDirectory = (build) => join(buildsDirectory, build)

/** @type {(build: string) => Record<string, RunResult>} */
export const resultsOfBuild = (build) => read(join(buildDirectory(build), 'results.json'))

/** @type {(name: string, result: RunResult) => void} */
export function saveResult(name, result) {
  write(join(buildDirectory(result.build), 'results.json'), { ...resultsOfBuild(result.build), [name]: result })
}

/**
 * Returns the newest result of each suite and stage, whether or not it is published.
 * @returns {Record<string, RunResult>}
 */
export function newestResults() {
  const builds = existsSync(buildsDirectory) ? readdirSync(buildsDirectory) : []
  const entries = [publishedResults(), ...builds.map(resultsOfBuild)].flatMap((results) => Object.entries(results))
  return Object.fromEntries(entries.sort(([, a], [, b]) => a.finishedAt.localeCompare(b.finishedAt)))
}

/** @returns {void} */
export function publish() {
  const times = Object.entries({ ...publishedTimes(), ...read(localTimesFile) })
    .filter(([file, { wall }]) => wall >= publishedSecondsMin && existsSync(join(root, file)))
    .map(([file, { wall, cpu }]) => [file, { wall: Math.round(wall), cpu: Math.round(cpu) }])
  write(publishedTimesFile, Object.fromEntries(times))
  write(publishedResultsFile, newestResults())
}
