/** Runs a bundled benchmark in a new process, and publishes its figures. The working directory must be the repository's root. */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { arch, availableParallelism, cpus, totalmem, type } from 'node:os'
import { type Measurements, resultsFile, type Run } from './format.js'
import { pages } from './pages.js'
import { publish } from './publish.js'

function git(...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync('git', args, { encoding: 'utf8' })
  return status === 0 ? stdout.trim() : undefined
}

/** Returns the current commit, or undefined if any file differs from it, other than those that publishing writes. */
export function cleanCommit(): string | undefined {
  const changes = git('status', '--porcelain', '--', '.', ...[resultsFile, ...pages].map((path) => `:!${path}`))
  return changes === '' ? git('rev-parse', '--short=8', 'HEAD') : undefined
}

function describeMachine(): Run['machine'] {
  return {
    cores: availableParallelism(),
    cpu: cpus()[0]?.model.trim() ?? 'an unknown CPU',
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    system: `${type()} ${arch()}`,
  }
}

/** Returns true if the benchmark passed. `commit` is the result of `cleanCommit` at the time of the build. */
export function runBenchmark(name: string, program: string, commit: string | undefined): boolean {
  const output = program.replace(/\.cjs$/, '.json')
  rmSync(output, { force: true })
  const env = { ...process.env, BENCH_OUTPUT: output }
  const { status } = spawnSync(process.execPath, ['--expose-gc', program], { env, stdio: 'inherit' })
  if (existsSync(output)) {
    const measurements = JSON.parse(readFileSync(output, 'utf8')) as Measurements
    const run: Run = { commit: commit ?? 'uncommitted', machine: describeMachine(), node: process.versions.node, ...measurements }
    writeFileSync(output, JSON.stringify(run, null, 2))
    const obstacles = publish('.', name, { run, status, env, isCommitted: commit !== undefined && commit === cleanCommit() })
    if (obstacles.length > 0) console.log(`Not published: ${obstacles.join(', and ')}. The figures are in ${output}.`)
    else console.log(`Published in ${[resultsFile, ...pages].join(', ')}. Commit them only if the machine was idle.`)
  }
  return status === 0
}
