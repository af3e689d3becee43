// Usage: [STAGES=NAME,...] [ROTATE=COUNT] node scripts/release-check.mjs
// Runs the stages that this build has not passed yet. It exits with 1 if a stage failed, and with 2 if the check could not finish.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync } from 'node:fs'
import { createServer } from 'node:net'
import { join, relative } from 'node:path'
import { buildIdOf } from './build-id.mjs'
import { runStage } from './release/run-stage.mjs'
import { closeScratch } from './release/scratch.mjs'
import { rotation, selectStages, stages } from './release/stages.mjs'
import { minutesOf } from './suites/durations.mjs'
import { buildDirectory, newestResults, resultsOfBuild, saveResult } from './suites/records.mjs'

/** @typedef {import('./release/stages.mjs').Stage} Stage */

const root = join(import.meta.dirname, '..')
const build = buildIdOf(root)
const interruption = new AbortController()

/** @type {(stage: Stage) => boolean} */
const isPending = ({ name }) => !resultsOfBuild(build)[name]?.passed
/** @type {(list: Stage[]) => string} */
const names = (list) => list.map(({ name }) => name).join(', ')

/**
 * The lock is an abstract socket, which the kernel releases when the process is killed.
 * @returns {Promise<void>}
 */
async function lockCheckout() {
  const server = createServer((socket) => socket.destroy()).unref()
  server.listen(`\0quorate-release-check-${createHash('sha256').update(root).digest('hex')}`)
  await once(server, 'listening').catch((error) => {
    throw error.code === 'EADDRINUSE' ? new Error('Another release check is running in this checkout. Wait for it, or stop it.') : error
  })
}

/** @type {(stage: Stage, position: string) => Promise<void>} */
async function check(stage, position) {
  const logFile = join(buildDirectory(build), `${stage.name}.log`)
  console.log(`${position} ${stage.name}: about ${minutesOf(stage).minutes} min, with its output in ${relative(root, logFile)}`)
  const start = process.uptime()
  const { skipped, failure } = await runStage(stage, logFile, interruption.signal)
  const seconds = Math.round(process.uptime() - start)
  if (buildIdOf(root) !== build) throw new Error(`The source changed, so the result of ${stage.name} does not count. Run the check again.`)
  saveResult(stage.name, { build, passed: !failure, finishedAt: new Date().toISOString(), seconds, skipped })
  console.log(failure ? `  Failed after ${seconds} s: ${failure}.` : `  Passed in ${seconds} s, with ${skipped} skipped.`)
}

/** @type {(selected: Stage[]) => void} */
function summarize(selected) {
  const failed = selected.filter(isPending)
  const open = stages.filter((stage) => isPending(stage) && !failed.includes(stage))
  if (failed.length > 0) console.log(`Build ${build} failed: ${names(failed)}. Another run repeats these stages.`)
  if (open.length > 0) console.log(`Build ${build} still has to pass: ${names(open)}.`)
  if (failed.length + open.length === 0) console.log(`Build ${build} has passed the release check.`)
  console.log(`Next in the rotation: ${names(rotation(newestResults()).slice(0, 3))}. To publish the results, run \`make record\`.`)
  process.exitCode = failed.length > 0 ? 1 : 0
}

/** @returns {Promise<void>} */
async function main() {
  if (process.platform !== 'linux') throw new Error('The release check needs Linux. Use such a machine or VM.')
  const selected = selectStages(process.env, newestResults(), resultsOfBuild(build))
  const pending = selected.filter(isPending)
  await lockCheckout()
  await closeScratch({ keepsFiles: false })
  console.log(`Build ${build} has already passed ${selected.length - pending.length} of ${selected.length} stages.`)
  if (pending.length > 0 && spawnSync('make', ['--silent', 'dist/types'], { cwd: root, stdio: 'inherit' }).status !== 0)
    throw new Error('The build failed. Fix it, and run the check again.')

  mkdirSync(buildDirectory(build), { recursive: true })
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.on(signal, () => interruption.abort(new Error('The check was interrupted. Run it again to continue.')))
  for (const [index, stage] of pending.entries()) await check(stage, `[${index + 1}/${pending.length}]`)
  summarize(selected)
}

await main().catch((error) => {
  console.error(error.message)
  process.exitCode = 2
})
