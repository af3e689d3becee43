/** Measures a new cluster with three control plane nodes: two nodes, a first Deployment, and its idle cost. IDLE_SECONDS sets the waits. */
import { compareClusters } from './cluster-comparison.js'
import { rssMiB, secondsSince, total } from './processes.js'
import { setting } from './settings.js'
import { addNodes, deploy, idleCpuPercent } from './workload.js'

const idleSeconds = setting('IDLE_SECONDS', 15)

const rows = {
  ready: ['two nodes Ready', 's'],
  available: ['first app Available', 's'],
  cpu: ['idle CPU', '% of a core'],
  memory: ['idle memory', 'MiB'],
} as const

async function main(): Promise<void> {
  await compareClusters(rows, async (cluster) => {
    const startedAtMs = await cluster.start(3)
    await addNodes(cluster, 2)
    const ready = secondsSince(startedAtMs)
    await deploy(cluster, 2)
    const available = secondsSince(startedAtMs)
    const pids = await cluster.pids()
    return { ready, available, cpu: await idleCpuPercent(pids, idleSeconds), memory: total(pids, rssMiB) }
  })
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
