/** `make suite NAME=rehearse`: compares rehearsals with real failures on upstream's control plane. README.md describes the method. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { messageOf } from '../../../src/base/errors.js'
import { binaryPath, buildBinaries, upstreamOutput } from '../../support/kubernetes/binaries.js'
import { generate } from './generate.js'
import { disagreements, passes, summary, type Trial } from './score.js'
import { runTrial } from './trial.js'

function setting(name: string, fallback: number): number {
  const text = process.env[name] || String(fallback)
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new Error(`${name} must be a positive whole number, not "${text}"`)
  return Number(text)
}

/** Returns the directory of the binaries. */
function buildControlPlane(): string {
  buildBinaries(['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'])
  return dirname(binaryPath('etcd'))
}

async function main(): Promise<boolean> {
  const [firstSeed, count, jobs, quietMs] = [setting('SEED', 1), setting('COUNT', 20), setting('JOBS', 4), 1000 * setting('QUIET', 25)]
  const binaries = process.env.QUORATE_KUBERNETES_DIR || buildControlPlane()
  const results = join(upstreamOutput, 'rehearse', new Date().toISOString().replaceAll(':', '-'))
  mkdirSync(results, { recursive: true })
  console.log(`Writing the results to ${results}`)
  const stop = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => stop.abort())

  const seeds = Array.from({ length: count }, (_, index) => firstSeed + index).values()
  const trials: Trial[] = []
  const errors: string[] = []
  const work = async (): Promise<void> => {
    for (const seed of seeds) {
      if (stop.signal.aborted) return
      try {
        const trial = await runTrial(generate(seed), { binaries, directory: join(results, `seed-${seed}`), quietMs, signal: stop.signal })
        trials.push(trial)
        console.log(disagreements(trial).join('\n') || `seed ${seed}: all workloads agree`)
      } catch (error) {
        errors.push(`seed ${seed} failed: ${messageOf(error)}`)
        console.error(errors.at(-1))
      }
    }
  }
  await Promise.all(Array.from({ length: jobs }, work))

  const passed = trials.length === count && passes(trials)
  const verdict = `${passed ? 'Passed' : 'FAILED'}, with ${trials.length} of ${count} clusters compared`
  const report = [summary(trials.sort((a, b) => a.seed - b.seed)), ...errors, verdict].join('\n')
  writeFileSync(join(results, 'summary.txt'), `${report}\n`)
  console.log(`\n${report}`)
  return passed
}

// After an interruption, abandoned trials would keep the process alive.
main().then(
  (passed) => process.exit(passed ? 0 : 1),
  (error: unknown) => {
    console.error(messageOf(error))
    process.exit(1)
  },
)
