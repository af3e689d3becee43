// Usage: node scripts/test.mjs [--lint] [--verbose] [--partial] [VITEST ARGUMENT...]
// Runs tests, prints their progress and failures, and ends with "N passed, N failed, N skipped". With --lint, each static check counts as
// one test. Without --verbose, all other output goes to a file, which is kept if the run fails.
// It writes a JUnit report to .results/, and also the time of each file, unless --partial says that files run only in part.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { checkNames, runCheck } from './lint-checks.mjs'
import { leftOut } from './suites/not-on-windows.mjs'
import { resultsDirectory, saveTimes } from './suites/records.mjs'

/** @typedef {import('./vitest/reporter.mjs').Result} Result */

const root = join(import.meta.dirname, '..')
const eraseLine = process.stdout.isTTY && process.env.TERM !== 'dumb' ? '\r\x1b[K' : ''
const crashLines = 40

/** @type {(results: Result[], status: string) => Result[]} */
const withStatus = (results, status) => results.filter((result) => result.status === status)
const totals = (results) => ['passed', 'failed', 'skipped'].map((status) => `${withStatus(results, status).length} ${status}`).join(', ')

/**
 * Prints new failures and the progress: one changing line on a terminal, and a line for each tenth of the files in a log.
 * @param {import('./vitest/reporter.mjs').Message} message
 * @param {Result[]} all
 */
function showProgress({ results, filesDone, filesTotal }, all) {
  for (const { name, detail } of withStatus(results, 'failed')) console.log(`${eraseLine}\nFAIL ${name}\n${detail}`)
  const line = `${filesDone}/${filesTotal} files: ${totals(all)}`
  if (eraseLine) process.stdout.write(eraseLine + line)
  else if (filesDone < filesTotal && filesDone % Math.ceil(filesTotal / 10) === 0) console.log(line)
}

/**
 * Returns the results of a Vitest run. They include a failure if Vitest crashed or no test passed.
 * @param {readonly string[]} args
 * @param {boolean} isVerbose
 * @returns {Promise<{ results: Result[], times: import('./vitest/reporter.mjs').Message['times'] }>}
 */
async function runTests(args, isVerbose) {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-test-'))
  const logFile = join(directory, 'vitest.log')
  const log = openSync(logFile, 'a', 0o600)
  const output = isVerbose ? 'inherit' : log
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--reporter=verbose', `--reporter=${join(root, 'scripts/vitest/reporter.mjs')}`]
  const child = spawn(process.execPath, [...vitest, ...args], { cwd: root, stdio: ['ignore', output, output, 'ipc'] })
  closeSync(log)
  const results = []
  const times = {}
  let isComplete = false
  child.on('message', (message) => {
    results.push(...message.results)
    Object.assign(times, message.times)
    isComplete = message.filesDone === message.filesTotal
    if (!isVerbose) showProgress(message, results)
  })
  const [code, signal] = await once(child, 'close')
  process.stdout.write(eraseLine)
  if (code !== 0 && (!isComplete || withStatus(results, 'failed').length === 0)) {
    console.log(readFileSync(logFile, 'utf8').split('\n').slice(-crashLines).join('\n'))
    results.push({ name: `vitest exited with ${signal ?? code}`, status: 'failed' })
  }
  if (results.every(({ status }) => status === 'skipped'))
    results.push({ name: 'no test ran, because all were skipped or none was selected', status: 'failed' })
  if (code === 0 || isVerbose) rmSync(directory, { recursive: true, force: true })
  else console.log(`The full output is in ${logFile}`)
  return { results, times }
}

/**
 * @param {readonly string[]} names
 * @returns {Promise<Result[]>}
 */
async function runChecks(names) {
  const results = []
  for (const name of names) {
    const { passed, output } = await runCheck(name)
    console.log(eraseLine + output)
    results.push({ name, status: passed ? 'passed' : 'failed' })
  }
  return results
}

const given = process.argv.slice(2)
const vitestArguments = given.filter((arg) => !['--lint', '--verbose', '--partial'].includes(arg))
const projects = given.flatMap((arg) => /^--project=(.+)/.exec(arg)?.[1] ?? []).join('-')
if (projects) vitestArguments.push('--reporter=junit', `--outputFile.junit=${join(resultsDirectory, 'junit', `${projects}.xml`)}`)
// The checks use the CPU time that waiting tests leave.
const [checked, tested] = await Promise.all([
  runChecks(given.includes('--lint') ? checkNames : []),
  runTests(vitestArguments, given.includes('--verbose')),
])
if (projects && !given.includes('--partial')) saveTimes(tested.times)

const results = [...checked, ...tested.results]
const reasons = withStatus(results, 'skipped').map(({ detail }) => detail)
for (const reason of new Set(reasons.toSorted())) console.log(`Skipped ${reasons.filter((each) => each === reason).length}: ${reason}`)
for (const { files, reason } of leftOut) console.log(`Left out ${files}: ${reason}`)
const failed = withStatus(results, 'failed')
for (const { name } of failed) console.log(`Failed: ${name}`)
console.log(totals(results))
process.exitCode = failed.length === 0 ? 0 : 1
