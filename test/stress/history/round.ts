/** One round: a workload on new objects runs through every fault once. Rounds share nothing, so a long run needs no more memory. */
import type { Random } from '../../../src/base/random.js'
import { CompactedError } from '../../../src/storage/store.js'
import type { Cluster } from './cluster.js'
import { type FaultContext, shuffledFaults } from './faults.js'
import type { History } from './history.js'
import type { Resource } from './resources.js'
import { StoreLog } from './store-log.js'
import { waitUntil } from './wait.js'
import { Workload } from './workload.js'

/** Writes that every server must acknowledge after a fault, before the next one begins. */
const recoveryWrites = 10

export interface Round {
  readonly history: History
  /** Why the round could not be completed. */
  readonly error?: unknown
}

export async function runRound(cluster: Cluster, resource: Resource, name: string, random: Random): Promise<Round> {
  const { store, servers, members } = cluster
  let revision = 0
  await waitUntil('the store responds', async () => (revision = await store.revision()) > 0)
  const apis = servers.map(({ api }) => api)
  const workload = new Workload(apis, resource, name, random)
  const { history, acknowledged } = workload
  const log = new StoreLog(store, `${resource.storePrefix}${name}-`, revision, history.log)
  const total = () => acknowledged.reduce((sum, count) => sum + count)
  const context: FaultContext = {
    cluster,
    random,
    writes(count) {
      const target = total() + count
      return waitUntil('writes succeed during a fault', () => total() >= target)
    },
    compact: () => compact(cluster, log),
  }
  const recover = async (after: string) => {
    const targets = acknowledged.map((count) => count + recoveryWrites)
    const hasExited = () => servers.some((server) => !server.process.isRunning)
    const hasRecovered = () => targets.every((target, i) => (acknowledged[i] ?? 0) >= target)
    await waitUntil(`every API server takes writes after "${after}"`, () => hasRecovered() || hasExited())
    if (hasExited()) throw new Error(`an API server has exited after "${after}"`)
    if (members.some((member) => !member.process.isRunning)) throw new Error(`a store member has exited after "${after}"`)
  }
  try {
    await recover('the start')
    for (const [fault, inject] of shuffledFaults(cluster, random)) {
      workload.noteFault(fault)
      await inject(context)
      await recover(fault)
    }
    await workload.stopClients()
    for (const server of apis.keys()) await waitUntil('the final state is listed', async () => (await workload.list(server)) !== undefined)
    await log.catchUp()
    await waitUntil('every watch has delivered the last write', () => workload.watchedRevision >= (history.log.at(-1)?.revision ?? 0))
    await workload.stop()
    await log.catchUp()
    return { history }
  } catch (error) {
    return { history, error }
  } finally {
    await workload.stop()
    log.stop()
  }
}

function compact({ store }: Cluster, log: StoreLog): Promise<void> {
  return waitUntil('the store is compacted', async () => {
    await store.compact(log.revision).catch((error: unknown) => {
      if (!(error instanceof CompactedError)) throw error
    })
    return true
  })
}
