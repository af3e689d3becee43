/** The check of `--disruptive`: the API must stay available without one control plane node. The node is always started again. */
import { counted } from '../base/counted.js'
import type { Client } from '../client/client.js'
import { resources } from '../client/resources.js'
import type { LocalCluster } from '../local/cluster.js'
import type { ClusterStatus } from '../local/status/status.js'
import type { Scratch } from '../test-pods/scratch.js'
import { eventually, Skipped } from './check.js'
import { type Availability, measure, type Outage, recoveryMs } from './outage.js'
import type { Step } from './runner.js'

export interface Disruption {
  readonly cluster: Pick<LocalCluster, 'controlPlanes' | 'kill' | 'start' | 'status'>
  /** Returns a client with a new connection to the API. */
  connect(): Client
}

const restartMs = 120_000

export const disruptionStep = (node: string): Step => ({ id: `kill-${node}`, area: 'availability' })

/** Kills the node, adds the outage to `outages`, and waits until the node is back. */
export async function disrupt(scratch: Scratch, disruption: Disruption, node: string, outages: Outage[]): Promise<string> {
  scratch.signal.throwIfAborted()
  const obstacle = obstacleIn(await disruption.cluster.status())
  if (obstacle) throw new Skipped(obstacle)
  await scratch.client.resource(resources.configMaps).create({ metadata: { name: node, namespace: scratch.namespace } })
  let outage: Outage
  try {
    outage = await outageOf(scratch, disruption, node)
  } finally {
    await disruption.cluster.start(node)
  }
  outages.push(outage)
  await eventually(scratch, restartMs, async () => {
    const remaining = obstacleIn(await disruption.cluster.status())
    return remaining && `${node} was started again, but ${remaining}`
  })
  const { reads, writes } = outage
  const text = `the longest outage was ${gapText(reads, 'reads')} and ${gapText(writes, 'writes')}`
  if (!reads.hasRecovered || !writes.hasRecovered) throw new Error(`the API did not recover within ${recoveryMs / 1000} s: ${text}`)
  return text
}

async function outageOf({ clock, signal, namespace }: Scratch, disruption: Disruption, node: string): Promise<Outage> {
  let isKilled = false
  let count = 0
  const measuring = { clock, signal, connect: () => disruption.connect(), isKilled: () => isKilled }
  const configMaps = (client: Client) => client.resource(resources.configMaps)
  const measured = Promise.all([
    measure(measuring, (client) => configMaps(client).get(namespace, node)),
    measure(measuring, (client) => configMaps(client).patch(namespace, node, { type: 'merge', body: { data: { count: `${++count}` } } })),
  ])
  const killed = disruption.cluster.kill(node).finally(() => {
    isKilled = true
  })
  // After an interruption, the kill must finish before the node is started again.
  await Promise.allSettled([measured, killed])
  await killed
  const [reads, writes] = await measured
  return { node, reads, writes }
}

const gapText = ({ longestGapMs, failedRequests, requests }: Availability, noun: string) =>
  `${(longestGapMs / 1000).toFixed(1)} s for ${noun} (${failedRequests} of ${requests} failed)`

/** Returns the reason why the cluster cannot lose a control plane node now, or undefined if it can. */
function obstacleIn(status: ClusterStatus): string | undefined {
  const node = status.nodes
    .filter(({ role }) => role === 'control-plane')
    .find(({ machine, paused, ready }) => machine === 'off' || paused || !ready)
  if (node) return `node ${node.name} is not Ready`
  const component = status.components.find(({ ready }) => !ready)
  if (component) return `${component.name} on ${component.node} is not ready`
  const { apiServers, store } = status.tolerance
  // The embedded store does not run on a node.
  const hasMargin = apiServers.tolerated > 0 && (status.store.kind === 'embedded' || store.tolerated > 0)
  if (hasMargin && !status.problem) return undefined
  const margin = `${counted(apiServers.healthy, 'API server')} and ${store.healthy} of ${counted(store.total, 'store member')} are healthy`
  return `the cluster cannot tolerate the loss of a control plane node: ${status.problem ?? margin}`
}
