// Turns the guards of changed files into the commands that `make suites-needed` prints.
import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isCritical } from '../../test/stress/mutation/critical-files.mjs'
import { minutesOf, minutesOfFiles } from './durations.mjs'
import { suitesGuarding, testFilesOf } from './table.mjs'

/** @typedef {{ command: string } & import('./durations.mjs').Duration} NeededRun */

/** @type {(suite: string, options: Record<string, string>) => string} */
function commandOf(suite, options) {
  const settings = Object.entries(options).map(([name, value]) => (/^[\w,./-]+$/.test(value) ? `${name}=${value}` : `${name}='${value}'`))
  return [`make suite NAME=${suite}`, ...settings].join(' ')
}

/** @type {(suite: import('./table.mjs').Suite, guards: import('./guards.mjs').Guard[]) => NeededRun[]} */
function runsOf(suite, guards) {
  const whole = { command: commandOf(suite.name, {}), ...minutesOf(suite) }
  if (guards.some(({ file, options }) => !file && !options)) return [whole]

  const withOptions = guards.flatMap(({ options, minutes }) => (options ? [[commandOf(suite.name, options), minutes]] : []))
  const runs = [...new Map(withOptions)].map(([command, minutes]) => ({ command, minutes, isMeasured: false }))
  const files = testFilesOf(suite).filter((path) => guards.some(({ file }) => file === basename(path, '.test.ts')))
  if (files.length > 0) runs.push({ command: commandOf(suite.name, { FILES: files.join() }), ...minutesOfFiles(suite, files) })
  return totalMinutes(runs) < whole.minutes ? runs : [whole]
}

/**
 * Returns the run that mutates the critical files among these. A file takes about a minute, and a deleted one has no mutants.
 * @param {readonly string[]} files
 * @returns {NeededRun[]}
 */
function mutationRuns(files) {
  const critical = files.filter((file) => isCritical(file) && existsSync(join(import.meta.dirname, '../..', file)))
  if (critical.length === 0) return []
  return [{ command: commandOf('mutation', { MUTATE: critical.join() }), minutes: critical.length, isMeasured: false }]
}

/** @type {(runs: readonly NeededRun[]) => number} */
export const totalMinutes = (runs) => runs.reduce((sum, { minutes }) => sum + minutes, 0)

/**
 * Returns the runs that changes to these files need in addition to CI.
 * @param {readonly string[]} files
 * @returns {NeededRun[]}
 */
export function neededRuns(files) {
  return [...suitesGuarding(files).flatMap((suite) => runsOf(suite, suite.guards)), ...mutationRuns(files)]
}
