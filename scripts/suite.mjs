// Usage: node scripts/suite.mjs run|run-built|prepare|packages NAME | list | needed [COMMIT] | matrix | record
// Runs and lists the suites of suites/table.mjs. It needs no npm package, so that it can check the requirements first.
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { minutesOf } from './suites/durations.mjs'
import { changedFiles } from './suites/git-files.mjs'
import { neededRuns, totalMinutes } from './suites/needed.mjs'
import { publish } from './suites/records.mjs'
import { ensureRequirements } from './suites/requirements.mjs'
import { selectingOptions, suites, timeoutMinutes, vitestSettings } from './suites/table.mjs'

/** @typedef {import('./suites/table.mjs').Suite} Suite */

const root = join(import.meta.dirname, '..')
const { env } = process

/** @param {string | undefined} name */
function findSuite(name) {
  const suite = suites.find((each) => each.name === name)
  if (suite) return suite
  const problem = name ? `There is no suite named "${name}".` : 'No suite is specified.'
  throw new Error(`${problem} Set NAME to one of: ${suites.map((each) => each.name).join(', ')}.`)
}

/** Runs a program on this terminal, and exits if it fails. */
function execute(program, args, variables = {}) {
  const { status, error } = spawnSync(program, args, { cwd: root, stdio: 'inherit', env: { ...env, ...variables } })
  if (error) throw new Error(`Cannot run ${program}: ${error.message}`)
  if (status !== 0) process.exit(status ?? 1)
}

/** Returns the file that Node.js runs for a program of the table. */
function runnableFile(program) {
  return program.endsWith('.ts') ? `node_modules/.cache/quorate/${program.replaceAll('/', '-').replace(/ts$/, 'cjs')}` : program
}

/** @type {(suite: Suite, isBuilt?: boolean) => void} */
function prepare(suite, isBuilt = false) {
  ensureRequirements(suite)
  execute('make', ['--no-print-directory', '--silent', ...(isBuilt ? ['--assume-old=build'] : []), ...(suite.targets ?? ['build'])])
  for (const { program } of suite.steps)
    if (program?.endsWith('.ts')) execute(process.execPath, ['scripts/bundle.mjs', program, runnableFile(program)])
}

/** @param {Suite} suite */
function runVitest(suite) {
  const { name, inCi } = suite
  // FAULTS is another name for FILES.
  const files = env.FILES || (name === 'faults' && env.FAULTS) || ''
  const args = [`--project=${name}`, ...files.split(/[\s,]+/).filter(Boolean)]
  const hasCoverage = name === 'unit' && env.COVERAGE
  if (env.TEST) args.push(`--testNamePattern=${env.TEST}`)
  if (selectingOptions(suite).some((option) => option !== 'FILES' && env[option])) args.push('--partial')
  if (hasCoverage) args.push('--coverage')
  // The long suites print measurements, and where to find the labs that they keep.
  if (!inCi || hasCoverage) args.push('--verbose')
  execute(process.execPath, ['scripts/test.mjs', ...args], { QUORATE_SUITE: name })
}

/** @type {(suite: Suite, isBuilt: boolean) => void} */
function run(suite, isBuilt) {
  const steps = suite.steps.filter(({ unless = [] }) => !unless.some((option) => env[option]))
  if ((env.FILES || env.TEST) && !steps.some((step) => step.vitest))
    throw new Error(
      `FILES and TEST select Vitest tests, but this run of "${suite.name}" has none. To see its options, run \`make suites\`.`,
    )
  prepare(suite, isBuilt)
  // Ctrl-C also reaches the step, which must remove its clusters before the prompt returns.
  process.on('SIGINT', () => undefined)
  for (const { program } of steps) {
    if (program) execute(process.execPath, [runnableFile(program)])
    else runVitest(suite)
  }
}

function list() {
  for (const suite of suites) {
    const options = [...(vitestSettings(suite) ? ['FILES', 'TEST'] : []), ...Object.keys(suite.options ?? {})]
    const facts = [`about ${minutesOf(suite).minutes} min`, ...(suite.machine ?? []), `options: ${options.join(' ') || 'none'}`]
    console.log(`${suite.name.padEnd(13)}${suite.summary}\n${' '.repeat(15)}${facts.join(', ')}`)
  }
}

/** Prints the long tests for the changes since the branch left `base`, including uncommitted changes and new files. */
function needed(base = 'main') {
  const files = changedFiles(base)
  console.log('make test test-system')
  const runs = neededRuns(files)
  for (const { command, minutes, isMeasured } of runs) console.log(`${command} # ${minutes} min${isMeasured ? '' : ', estimated'}`)
  if (runs.length > 1) console.log(`# The long tests take about ${totalMinutes(runs)} min in all.`)
}

function matrix() {
  // GitHub stops every job after six hours.
  const jobs = suites.filter(({ inCi }) => !inCi).map((suite) => ({ name: suite.name, timeout: Math.min(timeoutMinutes(suite), 360) }))
  console.log(JSON.stringify({ include: jobs }))
}

const commands = {
  run: (name) => run(findSuite(name), false),
  'run-built': (name) => run(findSuite(name), true),
  prepare: (name) => prepare(findSuite(name)),
  packages: (name) => ensureRequirements(findSuite(name)),
  list,
  needed,
  matrix,
  record: publish,
}

try {
  const [command = '', argument] = process.argv.slice(2)
  if (!Object.hasOwn(commands, command)) throw new Error(`Specify one of these commands: ${Object.keys(commands).join(', ')}.`)
  commands[command](argument)
} catch (error) {
  console.error(error.message)
  process.exitCode = 2
}
