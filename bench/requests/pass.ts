/** Measures each kind of request on one server. */
import { within } from '../../src/base/within.js'
import { sendConcurrently } from '../load.js'
import { clock, cpuMicroseconds, total } from '../processes.js'
import { asJson } from './client.js'
import type { Clients, RequestKind } from './kind.js'
import { thingsIn } from './objects.js'
import { createNamespace } from './scene.js'

/** The cost for each returned or written object. */
export interface Cost {
  readonly cpuUs: number
  readonly clockUs: number
}

/** The processes whose CPU time counts, and the clients that are connected to them. */
export interface Target {
  readonly pids: readonly number[]
  readonly clients: Clients
}

/** Work that a server defers, such as collecting garbage and flushing its store, counts for this long after the last response. */
const aftermathMs = 50
/** A watch that misses an event would wait forever. */
const limitMs = 60_000

export async function costOf(pids: readonly number[], objects: number, work: () => Promise<void>): Promise<Cost> {
  await clock.sleep(aftermathMs)
  const cpuBeforeUs = total(pids, cpuMicroseconds)
  const startedAtMs = clock.monotonic()
  await work()
  const clockUs = (clock.monotonic() - startedAtMs) * 1000
  await clock.sleep(aftermathMs)
  return { cpuUs: (total(pids, cpuMicroseconds) - cpuBeforeUs) / objects, clockUs: clockUs / objects }
}

let scratchCount = 0

export async function measureKind({ pids, clients }: Target, kind: RequestKind, size: number): Promise<Cost> {
  const objectsPerCall = kind.objectsPerCall?.(size) ?? 1
  const calls = Math.ceil(kind.objects / objectsPerCall)
  const scratch = `scratch-${scratchCount++}`
  await createNamespace(clients, scratch)
  const cleanUps: (() => void)[] = []
  const call = await kind.prepare({ ...clients, size, scratch, calls, after: (cleanUp) => cleanUps.push(cleanUp) })
  const work = (): Promise<void> => within(clock, limitMs, sendConcurrently(calls, kind.width ?? 1, call), `"${kind.name}" did not finish`)
  const cost = await costOf(pids, calls * objectsPerCall, work)
  for (const cleanUp of cleanUps) cleanUp()
  // These collections must keep their size for the next kinds.
  for (const path of [`/api/v1/namespaces/${scratch}/pods`, `/api/v1/namespaces/${scratch}/events`, thingsIn(scratch)])
    await clients.admin.write('DELETE', path, asJson({}))
  return cost
}
