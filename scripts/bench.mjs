// Runs benchmarks one after the other: `node scripts/bench.mjs [NAME...]`. docs/internals/benchmarks.md describes them.
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { bundle } from './bundle.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))

/**
 * Returns the path of the bundle that it builds from a file in bench/.
 * @param {string} file
 * @param {string} name
 * @returns {Promise<string>}
 */
async function build(file, name) {
  const program = join(root, 'dist/bench', `${name}.cjs`)
  await bundle(join(root, 'bench', file), program)
  return program
}

process.chdir(root)
const { runBenchmarks } = createRequire(import.meta.url)(await build('results/run.ts', 'run'))
try {
  process.exitCode = (await runBenchmarks(process.argv.slice(2), build)) ? 0 : 1
} catch (error) {
  console.error(error instanceof Error ? error.message : error)
  process.exitCode = 2
}
