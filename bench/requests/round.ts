/** One round of one side: a new server, and three passes over all kinds of request. */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import type { CommandOf } from '../../test/support/kubernetes/control-plane.js'
import { end, rssMiB, total } from '../processes.js'
import { selection, setting } from '../settings.js'
import { Client } from './client.js'
import { controllerKinds } from './controllers.js'
import type { RequestKind } from './kind.js'
import { helmKinds, kubectlKinds, readAllOpenApi } from './kubectl.js'
import { kubeletKinds, prometheusKinds } from './kubelet.js'
import { type Cost, costOf, measureKind, type Target } from './pass.js'
import { grow, install, type Server, withServer } from './scene.js'

const kinds = selection('KINDS', { ...kubectlKinds, ...helmKinds, ...controllerKinds, ...kubeletKinds, ...prometheusKinds })
const largeSize = setting('PODS', 3_000)
const smallSize = largeSize / 10
const firstOpenApiRead = 'kubectl: the first read of all OpenAPI v3 documents'

/** Each of these kinds also gets a row for its first call with the large collections, when the server has no index or encoding yet. */
const firstCalls = kinds.filter((kind) => kind.hasFirstCall).map((kind) => ({ ...kind, name: `${kind.name}, first time`, objects: 1 }))

export const rowNames = [firstOpenApiRead, ...[...firstCalls, ...kinds].map(({ name }) => name)]

/** The first argument with which the benchmark's program runs the bare server. */
export const bareRole = 'bare-server'

/** The cost of each kind, by its name. */
export type Costs = ReadonlyMap<string, Cost>

export interface Round {
  /** The first pass, on small collections, in which Node.js also compiles the code. */
  readonly cold: Costs
  readonly small: Costs
  readonly large: Costs
  /** The replayable kinds on a bare Node.js server, if that was measured. */
  readonly bare: Costs
  readonly memoryMiB: number
}

async function pass(target: Target, chosen: readonly RequestKind[], size: number): Promise<Map<string, Cost>> {
  const costs = new Map<string, Cost>()
  for (const kind of chosen) costs.set(kind.name, await measureKind(target, kind, size))
  return costs
}

async function barePass({ clients, tls }: Server): Promise<Costs> {
  const child = fork(process.argv[1] as string, [bareRole, clients.admin.url, tls.cert, tls.key, tls.clientCa])
  const [port] = await once(child, 'message')
  const [kubectl, helm] = [clients.kubectl, clients.helm].map(({ identity }) => new Client(`https://127.0.0.1:${port}`, identity))
  const target = { pids: [child.pid as number], clients: { ...clients, kubectl: kubectl as Client, helm: helm as Client } }
  const replayable = kinds.filter((kind) => kind.isReplayable)
  try {
    await pass(target, replayable, smallSize)
    return await pass(target, replayable, smallSize)
  } finally {
    kubectl?.caller.close()
    helm?.caller.close()
    await end(child)
  }
}

export function measureRound(commandOf: CommandOf, { withBareServer = false } = {}): Promise<Round> {
  return withServer(commandOf, async (server) => {
    const { pids, clients } = server
    await install(clients)
    await grow(clients, 0, smallSize)
    const firstRead = await costOf(pids, 1, () => readAllOpenApi(clients.kubectl))
    const cold = await pass(server, kinds, smallSize)
    const small = await pass(server, kinds, smallSize)
    await grow(clients, smallSize, largeSize)
    const measuredOnce = (await pass(server, firstCalls, largeSize)).set(firstOpenApiRead, firstRead)
    const large = await pass(server, kinds, largeSize)
    for (const costs of [cold, small, large]) for (const [name, cost] of measuredOnce) costs.set(name, cost)
    const memoryMiB = total(pids, rssMiB)
    return { cold, small, large, memoryMiB, bare: withBareServer ? await barePass(server) : new Map() }
  })
}
