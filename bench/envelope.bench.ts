/**
 * Checks Quorate's requirements at upstream's published limits, 150,000 pods on 5,000 nodes, and fails if it misses one. It
 * runs once and has no peer. NODES and PODS set the size, IDLE_SECONDS sets the waits, and WORKLOAD=one or WORKLOAD=many
 * selects one workload.
 */
import type { ListMeta } from '../src/api/types/meta-v1.js'
import { type Cluster, withCluster } from './cluster.js'
import { probeLatencies } from './latency-probe.js'
import { deployMany, firstNamespace } from './many-apps.js'
import { watchNotReadyNodes } from './not-ready-nodes.js'
import { figure, peakRssMiB, total } from './processes.js'
import { check } from './requirements.js'
import { record } from './results/record.js'
import { setting } from './settings.js'
import { UpCluster } from './up-cluster.js'
import { addNodes, deleteDeployment, deploy, idleCpuPercent, startWarm } from './workload.js'

const clusterName = 'bench'
const nodes = setting('NODES', 5_000)
const pods = setting('PODS', 150_000)
const idleSeconds = setting('IDLE_SECONDS', 30)

// The store keeps every version of the last five to ten minutes, which can exceed its default quota of 2 GiB on a fast host.
process.env['ETCD_QUOTA_BACKEND_BYTES'] ??= String(8 * 2 ** 30)

interface Workload {
  readonly name: string
  readonly namespace: string
  /** The size to compare with, which is a third of `pods` as far as the workload allows. */
  readonly baseline: number
  run(cluster: Cluster, pods: number): Promise<number>
}

const workloads: readonly Workload[] = [
  { name: 'one Deployment', namespace: 'default', baseline: Math.ceil(pods / 3), run: deploy },
  { name: 'many Deployments', namespace: firstNamespace, baseline: Math.ceil(pods / 9_000) * 3_000, run: deployMany },
]

async function printProgress(cluster: Cluster): Promise<void> {
  const list = await cluster.request<{ metadata: ListMeta }>('GET', '/api/v1/pods?limit=1').catch(() => undefined)
  if (list) console.error(`  ${(list.metadata.remainingItemCount ?? 0) + 1} pods exist`)
}

/** Returns the size of the data that counts against the store's quota. */
async function storedMiB(cluster: UpCluster): Promise<number> {
  const status = await cluster.quorate('etcd', 'status', '-c', clusterName, '-o', 'json')
  const { members } = JSON.parse(status) as { members: { dbSizeInUseBytes: number }[] }
  return (members[0]?.dbSizeInUseBytes ?? Number.NaN) / 2 ** 20
}

type Report = (name: string, value: number, unit: string, limit?: readonly ['at most' | 'under', number]) => void

const print: Report = (name, value, unit, limit) => (limit ? check(`  ${name}`, value, unit, ...limit) : figure(`  ${name}`, value, unit))

/** Returns a report that also records each figure in the workload's column. */
function recorder(workload: Workload): Report {
  return (name, value, unit, limit) => {
    print(name, value, unit, limit)
    record(name, [value], unit, workload.name, limit?.join(' '))
  }
}

/** Returns the time of a Deployment with a tenth of `size` pods, on a new cluster with a fifth of the nodes. */
function measureTenth(size: number): Promise<number> {
  return withCluster(new UpCluster(clusterName), async (cluster) => {
    await startWarm(cluster)
    await addNodes(cluster, Math.ceil(nodes / 5))
    return deploy(cluster, Math.ceil(size / 10))
  })
}

/** Runs the workload on a new cluster, checks the requirements, and returns its time. */
function measure(workload: Workload, size: number): Promise<number> {
  const { name, namespace, run } = workload
  const publish = recorder(workload)
  const report = size === pods ? publish : print
  const checksIdleAndDeletion = run === deploy && size === workload.baseline
  const cluster = new UpCluster(clusterName)
  return withCluster(cluster, async () => {
    console.log(`${name}, ${size} pods on ${nodes} nodes`)
    const pids = await startWarm(cluster)
    const countNotReady = await watchNotReadyNodes(cluster)
    await addNodes(cluster, nodes)
    if (checksIdleAndDeletion) publish('idle CPU without pods', await idleCpuPercent(pids, idleSeconds), '% of a core', ['under', 50])
    const lists = ['/api/v1/nodes', `/api/v1/namespaces/${namespace}/pods`]
    const progress = setInterval(() => void printProgress(cluster), 60_000)
    const work = (): Promise<number> => run(cluster, size).finally(() => clearInterval(progress))
    const { result: seconds, single, list } = await probeLatencies(cluster, lists, work)
    report('all pods Ready', seconds, 's')
    report('data in the store at the end', await storedMiB(cluster), 'MiB')
    report('99th percentile of single-object calls', single, 's', ['at most', 1])
    report('99th percentile of lists', list, 's', ['at most', 30])
    report('peak memory', total(pids, peakRssMiB), 'MiB', ['at most', 5 * 1024])
    if (checksIdleAndDeletion) {
      publish(`${size} pods: deletion`, await deleteDeployment(cluster), 's')
      publish(`${size} pods: peak memory, including deletion`, total(pids, peakRssMiB), 'MiB', ['at most', 3 * 1024])
    }
    report('nodes that stopped being Ready', await countNotReady(), 'nodes', ['at most', 0])
    return seconds
  })
}

async function main(): Promise<void> {
  const { WORKLOAD: wanted = '' } = process.env
  const selected = workloads.filter(({ name }) => name.startsWith(wanted))
  if (selected.length === 0) throw new Error(`WORKLOAD=${wanted}: the value must be one or many`)
  for (const workload of selected) {
    const publish = recorder(workload)
    const baselineSeconds = await measure(workload, workload.baseline)
    if (workload.run === deploy) {
      const growth = baselineSeconds / (await measureTenth(workload.baseline))
      publish(`${workload.baseline} pods: time relative to a tenth of them`, growth, 'times', ['at most', 13])
    }
    const seconds = await measure(workload, pods)
    const thirdSeconds = (baselineSeconds * pods) / 3 / workload.baseline
    publish('time relative to a third of the pods', seconds / thirdSeconds, 'times', ['at most', 3.5])
  }
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
