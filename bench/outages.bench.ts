/**
 * Compares the API's outages during faults with those of kubeadm, keepalived and HAProxy. It needs root, and the binaries of an upstream
 * lab in QUORATE_KUBERNETES_DIR. SIDE and SCENARIO select a part of the run.
 */
import { existsSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import { missingForHosts } from '../src/local/linux/namespaces/needs.js'
import { isOnPath } from '../test/support/programs.js'
import { wantsUpstream } from './commands.js'
import { type ClientPlan, clientRole, runClient } from './outages/client.js'
import { intervalMs, operations, secondsWithout, standing } from './outages/rule.js'
import { type Scenario, scenarios } from './outages/scenarios.js'
import { quorateSide, type RunningSide, withSide } from './outages/side.js'
import { runTrial } from './outages/trial.js'
import { upstreamSide } from './outages/upstream.js'
import { figureLine, median } from './processes.js'
import { skip } from './requirements.js'
import { missedStatus } from './results/format.js'
import { record } from './results/record.js'
import { selection, setting } from './settings.js'

/** The seconds of each round, by the name of the row. */
type Outages = Map<string, number[]>

const rounds = setting('ROUNDS', 3)
const faultMs = setting('FAULT_SECONDS', 10) * 1000

async function measure(column: string, side: RunningSide, faults: readonly Scenario[]): Promise<Outages> {
  const outages: Outages = new Map()
  for (let round = 1; round <= rounds; round++) {
    for (const scenario of faults) {
      const samples = await runTrial(side, scenario, faultMs)
      for (const operation of operations) {
        const row = `${scenario.title}: without ${operation}`
        outages.set(row, [...(outages.get(row) ?? []), secondsWithout(operation, samples)])
      }
      const figures = operations.map((operation) => `${secondsWithout(operation, samples)} s without ${operation}`).join(', ')
      console.error(`round ${round} of ${rounds}, ${column}, ${scenario.title}: ${figures} in ${(samples.length * intervalMs) / 1000} s`)
    }
  }
  for (const [row, seconds] of outages) record(row, seconds, 's', column)
  return outages
}

/** Prints the medians, and makes the benchmark fail if the first side is behind the second. */
function report([first, upstream]: readonly Outages[]): void {
  for (const [row, seconds] of first ?? []) {
    const peer = upstream?.get(row)
    const result = peer && standing(seconds, peer)
    console.log(figureLine(row, median(seconds), 's') + (peer ? `  upstream ${String(median(peer)).padStart(5)} s  ${result}` : ''))
    if (result === 'Behind') process.exitCode ??= missedStatus
  }
}

async function main(): Promise<void> {
  const faults = selection('SCENARIO', scenarios)
  const columns = selection('SIDE', wantsUpstream() ? { quorate: 'Quorate', upstream: 'Upstream' } : { quorate: 'Quorate' })
  const [missing] = missingForHosts()
  if (missing) return skip(missing.cause)
  const absent = ['kubectl', ...(columns.includes('Upstream') ? ['keepalived', 'haproxy'] : [])].find((program) => !isOnPath(program))
  if (absent) return skip(`${absent} is not on the PATH`)
  const directory = process.env['QUORATE_KUBERNETES_DIR']
  if (!directory || !existsSync(join(directory, 'etcd')))
    return skip('QUORATE_KUBERNETES_DIR must name a directory with Kubernetes and etcd')
  const etcd = realpathSync(join(directory, 'etcd'))
  // A lab outlives this process, so an interrupted run must still delete it.
  const interruption = new AbortController()
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => interruption.abort())
  const results: Outages[] = []
  for (const column of columns) {
    const side = column === 'Quorate' ? quorateSide(etcd) : upstreamSide(directory)
    results.push(await withSide(side, etcd, interruption.signal, (running) => measure(column, running, faults)))
  }
  report(results)
}

const [role, plan = ''] = process.argv.slice(2)
const work = role === clientRole ? runClient(JSON.parse(plan) as ClientPlan) : main()
work.catch((error: unknown) => {
  console.error(error)
  process.exit(1)
})
