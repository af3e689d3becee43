/** `make suite NAME=sequences`: runs random life-cycle commands and faults. A cluster serves one sequence after another until one fails. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { messageOf } from '../../../src/base/errors.js'
import { startEngine, whyNoEngine } from '../../support/engine/engine.js'
import { setup as shareCpu } from '../../support/hosts/cpu-share.js'
import { Cluster } from './cluster.js'
import { readOptions, type Task } from './options.js'
import { Sequence } from './sequence.js'
import { Violation } from './violation.js'

const root = join(import.meta.dirname, '../../..')
const entry = resolve(process.env.QUORATE || join(root, 'bin/quorate.js'))
const results = join(root, '.results/sequences', `${new Date().toISOString().slice(0, 19).replaceAll(':', '')}-${process.pid}`)
const interruption = new AbortController()
const totals = { passed: 0, writes: 0 }

function fail(error: unknown): void {
  console.error(messageOf(error))
  process.exitCode = 1
}

/** Returns whether the sequence passed. */
async function runTask(cluster: Cluster, isNew: boolean, { shape, seed, steps }: Task): Promise<boolean> {
  const [title, script] = [`${shape.kind}-${seed}`, steps.join('; ')]
  const sequence = new Sequence(cluster, interruption.signal)
  const { ledger } = sequence.observer
  try {
    if (isNew) await cluster.create()
    cluster.note(`Sequence ${title}: ${script}`)
    const startMs = performance.now()
    await sequence.run(steps)
    totals.passed++
    console.log(
      `${title} passed in ${Math.round((performance.now() - startMs) / 1000)} s with ${ledger.acknowledged.length} writes: ${script}`,
    )
    return true
  } catch (error) {
    const directory = join(results, title)
    const isInterrupted = interruption.signal.aborted
    const problem = error instanceof Violation ? `VIOLATION, ${error.message}` : `COULD NOT FINISH, ${messageOf(error)}`
    cluster.note(problem)
    fail(
      `${title} ${problem}\n  Transcript: ${cluster.transcript}\n  Replay: make suite NAME=sequences CLUSTER=${shape.kind} SCRIPT='${script}'`,
    )
    mkdirSync(directory)
    writeFileSync(join(directory, 'writes.json'), JSON.stringify(ledger))
    if (!isInterrupted) await cluster.saveLogs(directory).catch(fail)
    await sequence.undo().catch(fail)
    return false
  } finally {
    totals.writes += ledger.acknowledged.length
  }
}

async function work(queue: Task[]): Promise<void> {
  const take = (): Task | undefined => (interruption.signal.aborted ? undefined : queue.shift())
  for (let first = take(); first; first = take()) {
    const cluster = new Cluster(first.shape, entry, join(results, `${first.shape.kind}-${first.seed}.log`))
    let task: Task | undefined = first
    while (task && (await runTask(cluster, task === first, task)))
      task = cluster.hasRoom && queue[0]?.shape === first.shape ? take() : undefined
    await cluster.delete().catch(fail)
  }
}

async function main(): Promise<void> {
  const { tasks, jobs } = readOptions(process.env)
  const count = tasks.length
  mkdirSync(results, { recursive: true, mode: 0o700 })
  console.log(`Running ${count} sequences from SEED=${tasks[0]?.seed}. The transcripts and the logs of failures are in ${results}`)
  const needsEngine = tasks.some(({ shape }) => shape.kind === 'docker')
  const obstacle = needsEngine && whyNoEngine('docker')
  if (obstacle) throw new Error(`Cannot run sequences in Docker: ${obstacle}. Set CLUSTER to other kinds.`)
  const engine = needsEngine ? await startEngine('docker') : undefined
  // DOCKER_CONTEXT would select the user's own engine.
  if (engine) Object.assign(process.env, engine.env, { DOCKER_CONTEXT: '' })
  const leaveCpuGroup = shareCpu()
  try {
    await Promise.all(Array.from({ length: jobs }, () => work(tasks)))
  } finally {
    await engine?.close()
    leaveCpuGroup?.()
  }
  console.log(
    `${totals.passed} of ${count} sequences passed in ${Math.round(process.uptime())} s, with ${totals.writes} acknowledged writes.`,
  )
  if (totals.passed < count) process.exitCode = 1
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'])
  process.on(signal, () => {
    console.error('Deleting the clusters after their current commands.')
    interruption.abort()
  })
void main()
  .catch(fail)
  .finally(() => process.exit())
