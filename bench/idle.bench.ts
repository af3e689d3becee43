/** Measures the idle cost of a new cluster with three control plane nodes, two nodes and a Deployment. IDLE_SECONDS sets the waits. */
import { compareClusters } from './cluster-comparison.js'
import { rssMiB, total } from './processes.js'
import { setting } from './settings.js'
import { addNodes, deploy, idleCpuPercent } from './workload.js'

const idleSeconds = setting('IDLE_SECONDS', 15)

const rows = {
  cpu: ['idle CPU', '% of a core'],
  memory: ['idle memory', 'MiB'],
} as const

async function main(): Promise<void> {
  await compareClusters(rows, async (cluster) => {
    await cluster.start(3)
    await addNodes(cluster, 2)
    await deploy(cluster, 2)
    const pids = await cluster.pids()
    return { cpu: await idleCpuPercent(pids, idleSeconds), memory: total(pids, rssMiB) }
  })
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
