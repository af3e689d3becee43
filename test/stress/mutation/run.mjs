// `make suite NAME=mutation`: runs Stryker once for each folder of tests, and prints the mutants that survive.
import { mkdtempSync, rmSync } from 'node:fs'
import { availableParallelism, tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { Stryker } from './stryker/node_modules/@stryker-mutator/core/dist/src/index.js'
import { requiredPercent, scoreOf, survivorLines } from './score.mjs'
import { selectFiles } from './selection.mjs'
import { testFolderOf } from './unit-tests.mjs'

const here = import.meta.dirname
const root = join(here, '../../..')

/**
 * @param {string} folder
 * @param {string[]} files
 * @returns {Promise<import('./score.mjs').Mutant[]>}
 */
async function mutate(folder, files) {
  process.env.QUORATE_MUTATED_FOLDER = folder
  const report = `.results/mutation/${folder.replaceAll('/', '-')}`
  const results = await new Stryker({
    mutate: files,
    plugins: [join(here, 'stryker/node_modules/@stryker-mutator/vitest-runner/dist/src/index.js'), join(here, 'messages.mjs')],
    ignorers: ['messages'],
    testRunner: 'vitest',
    vitest: { configFile: 'test/stress/mutation/vitest.config.mjs', related: false },
    // Stryker mutates a copy of the project, which needs no build output or cache.
    ignorePatterns: ['/.*', '/dist', '/docs', '/examples'],
    tempDirName: '.results/mutation/copy',
    cleanTempDir: 'always',
    // Nothing checks the types of mutants, and Stryker cannot load TypeScript 7 to read its settings.
    tsconfigFile: 'none',
    disableTypeChecks: false,
    // A timeout counts as a kill, so a busy machine must not cause one.
    timeoutMS: 20_000,
    concurrency: Number(process.env.JOBS) || availableParallelism(),
    reporters: ['html', 'json', 'progress'],
    htmlReporter: { fileName: `${report}.html` },
    jsonReporter: { fileName: `${report}.json` },
    logLevel: 'error',
  }).runMutationTest()
  return results.map((mutant) => ({ ...mutant, fileName: relative(root, mutant.fileName) }))
}

/** @param {readonly string[]} files */
async function run(files) {
  if (files.length === 0) console.log('No source file is selected.')
  const untested = files.find((file) => !testFolderOf(file))
  if (untested) throw new Error(`No folder above ${untested} has a unit test. Add one next to it.`)
  const mutants = []
  for (const folder of new Set(files.map(testFolderOf))) {
    const own = files.filter((file) => testFolderOf(file) === folder)
    console.log(`Mutating ${own.map((file) => relative(folder, file)).join(', ')} in ${folder}`)
    const found = await mutate(folder, own)
    for (const line of survivorLines(found)) console.log(`  ${line}`)
    mutants.push(...found)
  }
  console.log()
  for (const file of files) console.log(`${file}: ${scoreOf(mutants.filter(({ fileName }) => fileName === file)).text}`)
  const { text, passed } = scoreOf(mutants)
  console.log(`\nIn all: ${text}, and ${requiredPercent}% are required. The reports are in .results/mutation/.`)
  return passed
}

/** Mutants can skip a test's cleanup, or lose a part of a path. */
function useTemporaryHome() {
  const scratch = mkdtempSync(join(tmpdir(), 'qm-'))
  // Stryker handles Ctrl+C by exiting.
  process.on('exit', () => rmSync(scratch, { recursive: true, force: true }))
  Object.assign(process.env, { TMPDIR: scratch, HOME: scratch })
}

try {
  const files = selectFiles(process.env)
  process.chdir(root)
  useTemporaryHome()
  if (!(await run(files))) process.exitCode = 1
} catch (error) {
  console.error(error.message)
  process.exitCode = 2
}
