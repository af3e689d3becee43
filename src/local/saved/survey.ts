/** Records which parts of a cluster work, and which will not come back, just before it is saved. */
import { isReady } from '../../api/conditions.js'
import { ignoreNotFound } from '../../api/status.js'
import { scaled } from '../../base/timeout-scale.js'
import type { Client } from '../../client/client.js'
import { listAll } from '../../client/list-all.js'
import { resources } from '../../client/resources.js'
import type { LocalCluster } from '../cluster.js'
import { sourcesOfVolumes } from './claim-mounts.js'
import { type Losses, lossesOf } from './losses.js'
import { activeNodes, type Health, type SavedCluster } from './manifest.js'
import { reachedFrom, targetsByNode } from './probes.js'
import { countByWorkload, lastingPods, type PodFacts } from './workloads.js'

/** A busy API must not pass for one that is down, because a restore would then wait for nothing. */
const apiTimeoutMs = 15_000
const surveyTimeoutMs = 120_000
const probeTimeoutMs = 3_000
/** A leader renews its Lease every 2 seconds. */
const leaderLagMaxMs = 30_000

/** Returns whether the API can read from its store. */
export async function apiResponds(cluster: LocalCluster): Promise<boolean> {
  const { client } = cluster.connect()
  try {
    await client.resource(resources.namespaces).get('', 'default', { signal: AbortSignal.timeout(scaled(apiTimeoutMs)) })
    return true
  } catch {
    return false
  } finally {
    await client.close()
  }
}

export interface Survey {
  readonly health: Health
  /** Only a lab has this field and the next one. A simulated cluster has no volumes, and its pods continue in a copy. */
  readonly claimMounts?: readonly string[]
  readonly losses?: Losses
}

export async function survey(cluster: LocalCluster, saved: SavedCluster, interrupted: AbortSignal): Promise<Survey> {
  const signal = AbortSignal.any([interrupted, AbortSignal.timeout(scaled(surveyTimeoutMs))])
  const { client } = cluster.connect()
  try {
    const { items: pods } = await listAll(client.resource(resources.pods), { signal })
    const health = await surveyHealth(cluster, client, { saved, lasting: lastingPods(pods) }, signal)
    if (saved.kind !== 'lab') return { health }
    const { items: volumes } = await listAll(client.resource(resources.persistentVolumes), { signal })
    return { health, claimMounts: sourcesOfVolumes(saved, volumes), losses: lossesOf(saved, pods, volumes) }
  } finally {
    await client.close()
  }
}

interface Contents {
  readonly saved: SavedCluster
  readonly lasting: readonly PodFacts[]
}

async function surveyHealth(cluster: LocalCluster, client: Client, { saved, lasting }: Contents, signal: AbortSignal): Promise<Health> {
  const registered = (await client.resource(resources.nodes).list({ signal })).items
  const ready = new Set(registered.filter(isReady).map(({ metadata }) => metadata.name))
  // A node that has just failed is still Ready, and so are its pods.
  const names = new Set(activeNodes(saved).flatMap(({ name }) => (ready.has(name) ? name : [])))
  const pods = lasting.filter((pod) => pod.isReady && names.has(pod.node))
  const probed = (await targetsByNode(cluster, client, [...names], signal)).map(async ({ name, reached }) => ({
    name,
    reached: await reachedFrom(cluster.node(name), reached, probeTimeoutMs),
  }))
  return {
    nodes: await Promise.all(probed),
    workloads: Object.fromEntries(countByWorkload(pods)),
    hasControllers: await hasControllers(client, signal),
  }
}

/** Compares with the nodes' heartbeats, because this machine can have another clock than the nodes. */
async function hasControllers(client: Client, signal: AbortSignal): Promise<boolean> {
  const leases = client.resource(resources.leases)
  const leader = await ignoreNotFound(leases.get('kube-system', 'kube-controller-manager', { signal }))
  const { items } = await leases.list({ namespace: 'kube-node-lease', signal })
  const renewedAtMs = Date.parse(leader?.spec?.renewTime ?? '')
  const isAhead = items.some(({ spec }) => Date.parse(spec?.renewTime ?? '') > renewedAtMs + scaled(leaderLagMaxMs))
  return Boolean(leader?.spec?.holderIdentity) && !isAhead
}
