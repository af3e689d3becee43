/** `make suite NAME=soak`: checks histories for many minutes. It reads MINUTES, SEED, STORE and QUORATE from the environment. */
import { randomInt } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { etcdMissing } from '../../../src/storage/etcd/testdata/etcd-process.js'
import type { StoreKind } from './cluster.js'
import { goMissing } from './linearizability.js'
import { runAndCheck } from './run.js'

const examplesMax = 3

function exitWithUsageError(message: string): never {
  console.error(`Cannot run the soak test: ${message}.`)
  process.exit(2)
}

const { MINUTES, SEED, STORE, QUORATE } = process.env
const minutes = Number(MINUTES || 20)
const seed = SEED ? Number(SEED) : randomInt(1_000_000)
const stores = (['embedded', 'etcd'] as const).filter((store) => !STORE || STORE === 'both' || STORE === store)
const command = resolve(QUORATE || join(import.meta.dirname, '../../../bin/quorate.js'))
if (!Number.isFinite(minutes) || minutes < 0) exitWithUsageError(`MINUTES must be a number of minutes, not "${MINUTES}"`)
if (!Number.isSafeInteger(seed) || seed < 0) exitWithUsageError(`SEED must be a whole number, not "${SEED}"`)
if (stores.length === 0) exitWithUsageError(`STORE must be embedded, etcd or both, not "${STORE}"`)
if (!existsSync(command)) exitWithUsageError(`${command} does not exist. Set QUORATE to the bin/quorate.js of a build`)
if (goMissing) exitWithUsageError(goMissing)
if (etcdMissing && stores.includes('etcd')) exitWithUsageError(`${etcdMissing}. Install it, or set STORE=embedded`)

/** Returns whether the store passed. */
async function soak(store: StoreKind): Promise<boolean> {
  const report = (line: string) => console.log(`${store}: ${line}`)
  const { violations, dir } = await runAndCheck({ store, command, seed, durationMs: minutes * 60_000, report })
  for (const kind of new Set(violations.map((violation) => violation.kind))) {
    const found = violations.filter((violation) => violation.kind === kind)
    report(`${kind}: ${found.length}`)
    for (const { detail } of found.slice(0, examplesMax)) report(`  ${detail}`)
  }
  report(violations.length === 0 ? 'no violation' : `FAILED with SEED=${seed}. The history and the logs are in ${dir}`)
  return violations.length === 0
}

// An exit handler kills the clusters' processes, and a signal alone would not run it.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(130))
console.log(`Checking ${command} on ${stores.join(' and ')} for ${minutes} minutes, SEED=${seed}`)
void Promise.all(stores.map(soak)).then((passed) => process.exit(passed.every(Boolean) ? 0 : 1))
