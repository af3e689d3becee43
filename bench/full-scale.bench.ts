/**
 * Checks Quorate's requirements at 5,000 nodes and 50,000 pods, and exits with status 1 if it misses one. It runs once and has no peer.
 * NODES and PODS set the size, and IDLE_SECONDS sets the waits.
 */
import { type Cluster, withCluster } from './cluster.js'
import { watchNotReadyNodes } from './not-ready-nodes.js'
import { figure, peakRssMiB, total } from './processes.js'
import { check } from './requirements.js'
import { setting } from './settings.js'
import { UpCluster } from './up-cluster.js'
import { addNodes, deleteDeployment, deploy, idleCpuPercent, startWarm } from './workload.js'

const nodes = setting('NODES', 5_000)
const pods = setting('PODS', 50_000)
const idleSeconds = setting('IDLE_SECONDS', 30)
const baseline = { nodes: Math.ceil(nodes / 5), pods: Math.ceil(pods / 10) }

async function measureBaseline(cluster: Cluster): Promise<number> {
  await startWarm(cluster)
  await addNodes(cluster, baseline.nodes)
  const seconds = await deploy(cluster, baseline.pods)
  figure(`${baseline.pods} pods Ready on ${baseline.nodes} nodes`, seconds, 's')
  return seconds
}

async function checkFullScale(cluster: Cluster, baselineSeconds: number): Promise<void> {
  const pids = await startWarm(cluster)
  const countNotReady = await watchNotReadyNodes(cluster)
  figure(`${nodes} nodes Ready`, await addNodes(cluster, nodes), 's')
  check(`idle CPU of ${nodes} nodes`, await idleCpuPercent(pids, idleSeconds), '% of a core', 'under', 50)

  const seconds = await deploy(cluster, pods)
  figure(`${pods} pods Ready on ${nodes} nodes`, seconds, 's')
  check(`that time as a multiple of ${baseline.pods} pods`, seconds / baselineSeconds, 'times', 'at most', 13)
  // The processes can peak at different times, so the sum of their peaks is an upper bound.
  figure('peak memory until the pods are Ready', total(pids, peakRssMiB), 'MiB')

  figure('that Deployment deleted', await deleteDeployment(cluster), 's')
  check('peak memory, including the deletion', total(pids, peakRssMiB), 'MiB', 'at most', 3 * 1024)
  check('nodes that ever went NotReady', await countNotReady(), 'nodes', 'at most', 0)
}

async function main(): Promise<void> {
  const baselineSeconds = await withCluster(new UpCluster('bench'), measureBaseline)
  await withCluster(new UpCluster('bench'), (cluster) => checkFullScale(cluster, baselineSeconds))
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
