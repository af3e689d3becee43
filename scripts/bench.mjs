// Runs bench/*.ts one after the other (each bundled, then run in a fresh process). `make bench` runs all;
// `node scripts/bench.mjs NAME` one. docs/internals/benchmarks.md describes them.
import { spawnSync } from 'node:child_process'
import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { bundle } from './bundle.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const only = process.argv.slice(2)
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
let failed = 0
for (const name of names) {
  console.log(`# ${name}`)
  await bundle(join(root, 'bench', `${name}.bench.ts`), join(out, `${name}.cjs`))
  const { status } = spawnSync(process.execPath, ['--expose-gc', join(out, `${name}.cjs`)], { cwd: root, stdio: 'inherit' })
  if (status !== 0) failed++
}
process.exit(failed ? 1 : 0)
