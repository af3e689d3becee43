/** Measures the start of three control plane nodes, two nodes and a first Deployment. */
import { compareClusters } from './cluster-comparison.js'
import { secondsSince } from './processes.js'
import { addNodes, deploy } from './workload.js'

const rows = {
  ready: ['two nodes Ready', 's'],
  available: ['first app Available', 's'],
} as const

async function main(): Promise<void> {
  await compareClusters(rows, async (cluster) => {
    const startedAtMs = await cluster.start(3)
    await addNodes(cluster, 2)
    const ready = secondsSince(startedAtMs)
    await deploy(cluster, 2)
    return { ready, available: secondsSince(startedAtMs) }
  })
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
