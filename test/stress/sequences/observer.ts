/** Writes to a cluster throughout a sequence, and inspects each of its servers between the steps. */
import { randomUUID } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { pollUntil } from '../../../src/base/poll.js'
import { realClock } from '../../../src/base/real-clock.js'
import { scaled } from '../../../src/base/timeout-scale.js'
import { checkOneCluster, HolderCheck, holderProblem, type ServerSample } from './check-servers.js'
import type { Cluster } from './cluster.js'
import { Ledger } from './ledger.js'
import { api, callMember, sampleServer } from './requests.js'
import { type Report, type State, stateOf } from './state.js'
import { Violation } from './violation.js'

const configMaps = '/api/v1/namespaces/default/configmaps'
const writeIntervalMs = 200
const handoverMs = 10_000

export class Observer {
  readonly ledger = new Ledger()
  /** Each member has all the writes that were acknowledged before its time. */
  readonly syncedAt = new Map<string, number>()
  readonly #cluster: Cluster
  readonly #id = randomUUID().slice(0, 8)
  #holders = new HolderCheck(scaled(handoverMs))

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  async write(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const [name, from] = [`write-${this.#id}-${this.ledger.writes.length}`, performance.now()]
      const { status } = await api(this.#cluster, 'POST', configMaps, { metadata: { name, labels: { sequence: this.#id } } })
      if (status !== this.ledger.writes.at(-1)?.status) this.#cluster.note(`Writes return status ${status} from ${name} on`)
      this.ledger.writes.push({ name, from, to: performance.now(), status })
      await sleep(writeIntervalMs)
    }
  }

  /** Returns whether a write that is sent from now on is acknowledged in time. */
  acceptsWrites(timeoutMs: number): Promise<boolean> {
    const now = performance.now()
    return pollUntil({ clock: realClock(), timeoutMs, intervalMs: 50 }, () => (this.ledger.witness?.from ?? 0) > now)
  }

  /** Gives the virtual IP a new period in which to move. */
  expectHandover(): void {
    this.#holders = new HolderCheck(scaled(handoverMs))
  }

  async inspect(): Promise<State> {
    const cluster = this.#cluster
    const { stdout, stderr } = await cluster.run(['quorate', 'status', cluster.name, '-o', 'json'], { isQuiet: true, timeoutMs: 60_000 })
    const report = JSON.parse(stdout || '{}') as Report
    if (!report.nodes) throw new Violation('exit code', `\`quorate status\` failed: ${stdout}${stderr}`)
    const reported = stateOf(report, [])
    const [synced, serverProblems] = await Promise.all([this.#syncedMembers(reported), this.checkServers(reported)])
    const state = stateOf(report, synced)
    const problems = [...state.problems, ...serverProblems]
    cluster.note(`State: ${problems.join(', ') || 'healthy'}`)
    return { ...state, problems }
  }

  /** Throws a Violation for two clusters or a lasting problem with the virtual IP. Returns the problems that may still pass. */
  async checkServers(state: State): Promise<string[]> {
    const { controlPlanes, power, isolated } = state
    const { witness } = this.ledger
    if (!witness) return ['no write was acknowledged']
    const running = controlPlanes.filter((node) => power[node] === 'on')
    const at = performance.now()
    const samples = await this.sample(state, witness.name)
    checkOneCluster(samples, witness.name)
    const problems = running.flatMap((name) =>
      samples.some(({ node, status }) => node === name && status === 200) ? [] : `${name} serves no reads`,
    )
    if (!this.#cluster.shape.isLab || samples.length < running.length) return problems
    const reachable = samples.filter(({ node }) => !isolated.includes(node))
    this.#holders.add(reachable, at)
    return problems.concat(holderProblem(reachable) ?? [])
  }

  /** Reads a write from the API server of each running node. It omits the hosts that run no command in time. */
  async sample({ controlPlanes, power }: State, write: string): Promise<ServerSample[]> {
    const running = controlPlanes.filter((node) => power[node] === 'on')
    const results = await Promise.all(running.map((node) => sampleServer(this.#cluster, node, `${configMaps}/${write}`)))
    return results.filter((sample) => sample !== undefined)
  }

  /** Compares the stored writes with the ledger. Returns false if it cannot list them. */
  async checkWrites(): Promise<boolean> {
    const listedAt = performance.now()
    const { status, body } = await api(this.#cluster, 'GET', `${configMaps}?labelSelector=sequence%3D${this.#id}`)
    if (status !== 200) return false
    const { items } = JSON.parse(body) as { items: { metadata: { name: string } }[] }
    this.ledger.check(new Set(items.map(({ metadata }) => metadata.name)), listedAt)
    return true
  }

  async #syncedMembers({ members, power }: State): Promise<string[]> {
    const at = performance.now()
    const running = members.filter((name) => power[name] === 'on')
    const replies = await Promise.all(running.map((name) => callMember(this.#cluster, name, '/v3/kv/range', { key: btoa('sequences') })))
    const synced = running.filter((_, index) => replies[index]?.status === 200)
    for (const name of synced) this.syncedAt.set(name, at)
    return synced
  }
}
