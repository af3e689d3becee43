// Runs bench/*.ts one after the other (each bundled, then run in a fresh process). `make bench` runs all;
// `node scripts/bench.mjs NAME` one. docs/internals/benchmarks.md describes them.
import { mkdirSync, readdirSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { bundle } from './bundle.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const aliases = new Map([['full-scale', 'envelope']])
const only = [...new Set(process.argv.slice(2).map((name) => aliases.get(name) ?? name))]
const names = readdirSync(join(root, 'bench'))
  .filter((file) => file.endsWith('.bench.ts'))
  .map((file) => file.replace(/\.bench\.ts$/, ''))
  .filter((name) => only.length === 0 || only.includes(name))
if (names.length < only.length) {
  console.error(`Unknown benchmark in "${only.join(' ')}". A benchmark's name is its file name in bench/ without .bench.ts.`)
  process.exit(2)
}
const out = join(root, 'dist/bench')
mkdirSync(out, { recursive: true })
process.chdir(root)
const runner = join(out, 'run.cjs')
await bundle(join(root, 'bench/results/run.ts'), runner)
const { cleanCommit, runBenchmark } = createRequire(import.meta.url)(runner)
const commit = cleanCommit()
let failed = 0
for (const name of names) {
  console.log(`# ${name}`)
  await bundle(join(root, 'bench', `${name}.bench.ts`), join(out, `${name}.cjs`))
  if (!runBenchmark(name, join(out, `${name}.cjs`), commit)) failed++
}
process.exit(failed ? 1 : 0)
