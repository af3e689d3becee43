/**
 * Measures a cluster in one process: the API server, every controller, the scheduler and one node, until the node is Ready. The peer is
 * only etcd and kube-apiserver, which is what envtest starts.
 */
import type { Node } from '../src/api/types/core-v1.js'
import { VirtualClock } from '../src/base/virtual-clock.js'
import { resources } from '../src/client/resources.js'
import { startCluster } from '../src/sdk/cluster.js'
import { upstreamApi } from './commands.js'
import { compare } from './comparison.js'
import { clock, figure, rssMiB, secondsSince, until } from './processes.js'
import { record } from './results/record.js'
import { measureStart, type StartFigures, startRows } from './start-up.js'

/** The CPU time, in seconds, that one day of virtual time costs a cluster in which nothing happens. */
async function idleDaySeconds(): Promise<number> {
  const cluster = await startCluster({ clock: new VirtualClock() })
  const before = process.cpuUsage()
  await cluster.advance('24h')
  const { user, system } = process.cpuUsage(before)
  await cluster.stop()
  return (user + system) / 1e6
}

async function measureInProcess(): Promise<StartFigures> {
  const startedAtMs = clock.monotonic()
  const cluster = await startCluster()
  const nodes = cluster.client.resource<Node>(resources.nodes)
  await until('the node is Ready', 10_000, async () => {
    const { status } = await nodes.get('', 'node-1')
    return status?.conditions?.some(({ type, status: is }) => type === 'Ready' && is === 'True') ?? false
  })
  const figures = { ready: secondsSince(startedAtMs), memory: rssMiB(process.pid) }
  await cluster.stop()
  return figures
}

async function main(): Promise<void> {
  // The first cluster loads the modules, so its time does not count. Later clusters add garbage, so only its memory counts.
  const { memory } = await measureInProcess()
  const upstream = upstreamApi()
  await compare(startRows, {
    Quorate: async () => ({ ...(await measureInProcess()), memory }),
    upstream: upstream && (() => measureStart(upstream)),
  })
  const name = 'CPU time of an idle virtual day'
  const seconds = await idleDaySeconds()
  figure(name, seconds, 's')
  record(name, [seconds], 's')
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
