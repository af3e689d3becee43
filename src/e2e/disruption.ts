/** The check of `--disruptive`: the API must stay available without one control plane node. The node is always started again. */
import type { Client } from '../client/client.js'
import { resources } from '../client/resources.js'
import type { Scratch } from '../test-pods/scratch.js'
import { eventually, Skipped } from './check.js'
import { type Availability, measure, type Outage, recoveryMs } from './outage.js'
import type { Step } from './runner.js'

/** Direct control of a local cluster's control plane nodes. */
export interface ControlPlanes {
  readonly nodes: readonly string[]
  kill(node: string): Promise<unknown>
  start(node: string): Promise<unknown>
  /** Returns the reason why the cluster cannot lose a control plane node now, or undefined if it can. */
  obstacle(): Promise<string | undefined>
  /** Returns a client with a new connection to the API. */
  connect(): Client
}

const restartMs = 120_000

export const disruptionStep = (node: string): Step => ({ id: `kill-${node}`, area: 'availability' })

/** Kills the node, adds the outage to `outages`, and waits until the node is back. */
export async function disrupt(scratch: Scratch, controlPlanes: ControlPlanes, node: string, outages: Outage[]): Promise<string> {
  scratch.signal.throwIfAborted()
  const obstacle = await controlPlanes.obstacle()
  if (obstacle) throw new Skipped(obstacle)
  await scratch.client.resource(resources.configMaps).create({ metadata: { name: node, namespace: scratch.namespace } })
  let outage: Outage
  try {
    outage = await outageOf(scratch, controlPlanes, node)
  } finally {
    await controlPlanes.start(node)
  }
  outages.push(outage)
  await eventually(scratch, restartMs, async () => {
    const remaining = await controlPlanes.obstacle()
    return remaining && `${node} was started again, but ${remaining}`
  })
  const { reads, writes } = outage
  const text = `the longest outage was ${gapText(reads, 'reads')} and ${gapText(writes, 'writes')}`
  if (!reads.hasRecovered || !writes.hasRecovered) throw new Error(`the API did not recover within ${recoveryMs / 1000} s: ${text}`)
  return text
}

async function outageOf({ clock, signal, namespace }: Scratch, controlPlanes: ControlPlanes, node: string): Promise<Outage> {
  let isKilled = false
  let count = 0
  const measuring = { clock, signal, connect: () => controlPlanes.connect(), isKilled: () => isKilled }
  const configMaps = (client: Client) => client.resource(resources.configMaps)
  const measured = Promise.all([
    measure(measuring, (client) => configMaps(client).get(namespace, node)),
    measure(measuring, (client) => configMaps(client).patch(namespace, node, { type: 'merge', body: { data: { count: `${++count}` } } })),
  ])
  const killed = controlPlanes.kill(node).finally(() => {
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
