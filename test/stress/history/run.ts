/** Runs rounds against one cluster and checks the history of each. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { seededRandom } from '../../../src/base/random.js'
import { checkHistory, checkProgress, countsOf } from './check.js'
import { Cluster, type StoreKind } from './cluster.js'
import type { Violation } from './history.js'
import { buildPorcupine } from './linearizability.js'
import { configMaps, registerCrd, registers } from './resources.js'
import { runRound } from './round.js'
import { waitUntil } from './wait.js'

export interface RunOptions {
  readonly store: StoreKind
  /** The path of the bin/quorate.js under test. */
  readonly command: string
  /** Selects the faults, their targets and the clients' choices. The timing of processes differs from run to run. */
  readonly seed: number
  /** No round begins after this time. At least one round runs. */
  readonly durationMs: number
  readonly report?: (line: string) => void
}

export interface RunResult {
  readonly violations: readonly Violation[]
  /** Holds the history of the failed round, the logs and the store's data. A run without violations removes it. */
  readonly dir: string
}

/** Stops after the first round that has a violation. */
export async function runAndCheck(options: RunOptions): Promise<RunResult> {
  const { store, command } = options
  const dir = mkdtempSync(join(tmpdir(), `quorate-history-${store}-`))
  const cluster = new Cluster({ store, command, dir })
  let violations: Violation[]
  try {
    const porcupine = await buildPorcupine(dir)
    await cluster.start()
    await installCrd(cluster)
    violations = await runRounds(cluster, porcupine, dir, options)
  } catch (error) {
    violations = [stuck(error)]
  } finally {
    await cluster.stop()
  }
  if (violations.length === 0) rmSync(dir, { recursive: true, force: true })
  return { violations, dir }
}

async function runRounds(cluster: Cluster, porcupine: string, dir: string, { seed, durationMs, report }: RunOptions): Promise<Violation[]> {
  const random = seededRandom(seed)
  const startMs = performance.now()
  const totals = new Map<string, number>()
  for (let round = 1; ; round++) {
    const resource = (seed + round) % 2 === 0 ? configMaps : registers
    const { history, error } = await runRound(cluster, resource, `round${round}`, random)
    // The log of a round that got stuck may be incomplete, which would make correct responses look wrong.
    const violations = error ? [stuck(error)] : [...(await checkHistory(porcupine, history)), ...checkProgress(history)]
    for (const [what, count] of Object.entries(countsOf(history))) totals.set(what, (totals.get(what) ?? 0) + count)
    const elapsedMs = performance.now() - startMs
    const summary = [...totals].map(([what, count]) => `${count} ${what}`).join(', ')
    report?.(`round ${round} (${resource.kind}), ${Math.round(elapsedMs / 1000)} s: ${violations.length} violations; so far ${summary}`)
    if (violations.length > 0) writeFileSync(join(dir, 'history.json'), JSON.stringify({ seed, round, violations, ...history }))
    if (violations.length > 0 || elapsedMs >= durationMs) return violations
  }
}

const stuck = (error: unknown): Violation => ({ kind: 'too little progress', detail: inspect(error) })

async function installCrd({ servers }: Cluster): Promise<void> {
  for (const { api } of servers) {
    await waitUntil('the custom resource is served', async () => {
      if ((await api.send('GET', registers.path)).status === 200) return true
      await api.send('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', registerCrd)
      return false
    })
  }
}
