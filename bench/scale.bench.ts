/** Measures a large cluster: simulated nodes that are created through the API, a Deployment, and its deletion. NODES and PODS set the size. */
import { compareClusters } from './cluster-comparison.js'
import { cpuSeconds, rssMiB, total } from './processes.js'
import { setting } from './settings.js'
import { addNodes, checkScheduledEvents, deleteDeployment, deploy, startWarm } from './workload.js'

const nodes = setting('NODES', 1_000)
const pods = setting('PODS', 5_000)

const rows = {
  nodes: [`${nodes} nodes Ready`, 's'],
  pods: [`Deployment of ${pods} pods Ready`, 's'],
  cpu: ['CPU time for that Deployment', 's'],
  memory: ['memory at that size', 'MiB'],
  deletion: ['that Deployment deleted', 's'],
} as const

async function main(): Promise<void> {
  await compareClusters(rows, async (cluster, isThisBuild) => {
    const pids = await startWarm(cluster)
    const nodesSeconds = await addNodes(cluster, nodes)
    const cpuBefore = total(pids, cpuSeconds)
    const figures = {
      nodes: nodesSeconds,
      pods: await deploy(cluster, pods),
      cpu: total(pids, cpuSeconds) - cpuBefore,
      memory: total(pids, rssMiB),
    }
    // The warm-up has scheduled one more pod.
    if (isThisBuild) await checkScheduledEvents(cluster, pods + 1)
    return { ...figures, deletion: await deleteDeployment(cluster) }
  })
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
