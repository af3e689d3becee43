// Usage: node scripts/test.mjs [--lint] [VITEST ARGUMENT...]
// Runs tests, names the failed ones, and ends with "N passed, N failed, N skipped". With --lint, each static check counts as one test.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { checkNames, runCheck } from './lint-checks.mjs'

/** @typedef {{ name: string, status: string }} Result */

const root = fileURLToPath(new URL('..', import.meta.url))

/**
 * @param {readonly string[]} args
 * @returns {Result[]}
 */
function runTests(args) {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-test-'))
  const report = join(directory, 'report.json')
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', '--reporter=default', '--reporter=json', `--outputFile.json=${report}`]
  const exit = spawnSync(process.execPath, [...vitest, ...args], { cwd: root, stdio: 'inherit' })
  const files = existsSync(report) ? JSON.parse(readFileSync(report, 'utf8')).testResults : []
  rmSync(directory, { recursive: true, force: true })
  const tests = files.flatMap((file) => {
    const path = relative(root, file.name)
    const ofFile = file.assertionResults.map(({ fullName, status }) => ({ name: `${path} > ${fullName}`, status }))
    return file.status === 'failed' ? withFailure(ofFile, path) : ofFile
  })
  return exit.status === 0 ? tests : withFailure(tests, 'vitest')
}

/**
 * A file or a run can fail without a failed test, for example in an import or a hook. That must count as a failure too.
 * @param {Result[]} tests
 * @param {string} name
 * @returns {Result[]}
 */
function withFailure(tests, name) {
  return tests.some(({ status }) => status === 'failed') ? tests : [...tests, { name, status: 'failed' }]
}

const given = process.argv.slice(2)
const checks = given.includes('--lint') ? checkNames : []
const results = [
  ...checks.map((name) => ({ name, status: runCheck(name) ? 'passed' : 'failed' })),
  ...runTests(given.filter((arg) => arg !== '--lint')),
]
const passed = results.filter(({ status }) => status === 'passed')
const failed = results.filter(({ status }) => status === 'failed')
for (const { name } of failed) console.log(`Failed: ${name}`)
console.log(`${passed.length} passed, ${failed.length} failed, ${results.length - passed.length - failed.length} skipped`)
process.exitCode = failed.length === 0 ? 0 : 1
