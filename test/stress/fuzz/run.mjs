// `make suite NAME=fuzz`: runs jsfuzz on each target in turn. It reads FUZZ_SECONDS and FUZZ_TARGET from the environment.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join, relative } from 'node:path'
import { createInterface } from 'node:readline'
import { build } from 'esbuild'
import { bundling } from '../../../scripts/build.mjs'

const here = import.meta.dirname
const root = join(here, '../../..')
const require = createRequire(import.meta.url)
const fc = require('fast-check')
/** jsfuzz instruments every module that loads after it starts. Preloading the libraries keeps them fast and out of the coverage. */
const libraries = ['dns-packet', 'fast-check', 'protobufjs', 're2js', 'tar-stream', 'valibot', 'yaml', 'yauzl']
/** jsfuzz counts the time it takes to instrument a target toward the first input. */
const inputTimeoutSeconds = 60
const memoryLimitMiB = 1024
const seedCount = 200

/** Bundles a target into the CommonJS module that jsfuzz loads. */
async function bundleTarget(name, outfile) {
  const contents = `
    import { check } from './target.ts'
    import { target } from './targets/${name}.ts'
    export const { valid } = target
    // jsfuzz waits only for a function that is declared async.
    export const fuzz = async (bytes) => check(target, bytes)`
  await build({
    ...bundling,
    stdin: { contents, resolveDir: here },
    absWorkingDir: root,
    outfile,
    format: 'cjs',
    define: { ...bundling.define, 'import.meta.dirname': JSON.stringify(here) },
    external: [...bundling.external, ...libraries],
    // The instrumenter of jsfuzz predates private class members.
    target: 'es2020',
    sourcemap: false,
    logLevel: 'error',
  })
}

/** Runs jsfuzz in `folder` until it fails or the time is up. Returns its exit code and its last status line. */
async function runFuzzer(folder, seconds) {
  const fuzzer = join(here, 'fuzzer/node_modules/jsfuzz/build/src/index.js')
  // The versifier, a generator of text, builds inputs of several GiB from nested brackets.
  const flags = ['--no-versifier', '--exact-artifact-path=crash', `--timeout=${inputTimeoutSeconds}`, `--rss-limit-mb=${memoryLimitMiB}`]
  const child = spawn(process.execPath, [fuzzer, 'target.cjs', 'corpus', ...flags], {
    cwd: folder,
    env: { ...process.env, NODE_OPTIONS: libraries.map((library) => `--require=${library}`).join(' ') },
    stdio: ['ignore', 'pipe', 'inherit'],
    detached: true,
  })
  // jsfuzz has no time limit. Its worker process stops on SIGINT, so the signal goes to the whole process group.
  const stop = () => child.pid && process.kill(-child.pid, 'SIGINT')
  const interrupt = () => {
    stop()
    process.exit(130)
  }
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt)
  let timer
  let status = ''
  createInterface({ input: child.stdout }).on('line', (line) => {
    if (/^#\d+ (NEW|PULSE)/.test(line)) status = line
    // The time counts from the first input that ran: instrumenting a large target takes several seconds.
    if (/^#\d+ NEW/.test(line)) timer ??= setTimeout(stop, seconds * 1000)
    else if (!/^(Received SIGINT|Worker exited)/.test(line)) console.log(line)
  })
  const [code] = await once(child, 'close')
  clearTimeout(timer)
  process.off('SIGINT', interrupt).off('SIGTERM', interrupt)
  return { code, executions: Number(/\d+/.exec(status)?.[0] ?? 0) }
}

/** Counts the covered statements of the bundle that came from src/. esbuild starts each file's code with a comment that names it. */
function statementCoverage(folder) {
  const [{ statementMap, s: hits }] = Object.values(JSON.parse(readFileSync(join(folder, '.nyc_output/cov.json'), 'utf8')))
  let file = ''
  const fileByLine = readFileSync(join(folder, 'target.cjs'), 'utf8')
    .split('\n')
    .map((line) => (file = /^\/\/ (\S+)$/.exec(line)?.[1] ?? file))
  const ids = Object.keys(statementMap).filter((id) => fileByLine[statementMap[id].start.line - 1].startsWith('src/'))
  return `${ids.filter((id) => hits[id] > 0).length} of ${ids.length} statements`
}

/** Fuzzes one target. Returns whether it passed, and a line for the summary. */
async function fuzz(name, seconds) {
  const folder = join(root, '.fuzz', name)
  const corpus = join(folder, 'corpus')
  mkdirSync(corpus, { recursive: true })
  rmSync(join(folder, '.nyc_output'), { recursive: true, force: true })
  await bundleTarget(name, join(folder, 'target.cjs'))
  const { valid } = require(join(folder, 'target.cjs'))
  for (const [index, input] of fc.sample(valid, seedCount).entries()) writeFileSync(join(corpus, `seed-${index}`), input)
  const { code, executions } = await runFuzzer(folder, seconds)
  if (existsSync(join(folder, 'crash'))) {
    // In the corpus, the input fails every later run until the bug is fixed.
    const saved = join(corpus, `crash-${Date.now()}`)
    renameSync(join(folder, 'crash'), saved)
    return { passed: false, summary: `FAILED, the input is in ${relative(root, saved)}` }
  }
  if (code !== 0 || !existsSync(join(folder, '.nyc_output')))
    return { passed: false, summary: 'FAILED, the fuzzer stopped early (see above)' }
  return { passed: true, summary: `passed, ${executions} executions, ${statementCoverage(folder)}` }
}

const all = readdirSync(join(here, 'targets')).map((file) => file.replace(/\.ts$/, ''))
const secondsText = process.env.FUZZ_SECONDS || '60'
const chosen = process.env.FUZZ_TARGET?.match(/[^\s,]+/g) ?? []
const seconds = Number(secondsText)
const unknown = chosen.find((name) => !all.includes(name))
if (!(seconds > 0) || unknown !== undefined) {
  console.error(
    unknown === undefined
      ? `FUZZ_SECONDS must be a positive number, not "${secondsText}".`
      : `There is no fuzz target "${unknown}". Choose from: ${all.join(', ')}.`,
  )
  process.exit(2)
}

const summaries = []
for (const name of chosen.length > 0 ? chosen : all) {
  console.log(`Fuzzing ${name} for ${seconds} s`)
  const { passed, summary } = await fuzz(name, seconds)
  console.log(`${name}: ${summary}\n`)
  summaries.push(`${name}: ${summary}`)
  if (!passed) process.exitCode = 1
}
if (summaries.length > 1) console.log(summaries.join('\n'))
