/**
 * Finds the nodes that are still Ready, but have stopped renewing their Leases. A node is compared with the other nodes and never with this
 * machine's clock, so the age of an export does not matter. If all nodes stop together, none is found.
 */
import { findCondition, isReady } from '../../api/conditions.js'
import { keyOf } from '../../api/object.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import type { Node } from '../../api/types/core-v1.js'
import { nodeLeaseNamespace } from '../../api/well-known.js'
import { listAll } from '../../client/list-all.js'
import { resources } from '../../client/resources.js'
import type { FailedNode } from '../copy.js'
import type { LiveSource } from './live.js'

interface Heartbeat {
  readonly name: string
  /** The times are on the node's own clock. */
  readonly renewedAtMs: number
  readonly reportedAtMs: number
  /** A kubelet renews its Lease after a quarter of its duration. */
  readonly periodMs: number
}

/** A silent node has missed two renewals. */
const silentPeriods = 2.5
/** A running kubelet renews within this many periods. */
const confirmingPeriods = 1.2
const confirmingMsMax = 60_000
const pollMs = 2_000
/** Kubernetes marks a silent node NotReady much sooner, so a Ready node that lags by more has a wrong clock. */
const exportedLagMsMax = 300_000

/** An export shows each Lease once. The median is the reference, so that a node whose clock is ahead does not make the others silent. */
export function silentNodesOf(nodes: readonly Node[], leases: readonly Lease[]): FailedNode[] {
  const heartbeats = heartbeatsOf(nodes, leases)
  const times = heartbeats.map(({ renewedAtMs }) => renewedAtMs).toSorted((a, b) => a - b)
  const medianMs = times[Math.floor(times.length / 2)] ?? 0
  return heartbeats.filter((each) => lags(each, medianMs) && medianMs - each.renewedAtMs <= exportedLagMsMax).map(silent)
}

/** If a Lease lags, this waits for its next renewal, which shows that only the node's clock is wrong. Throws if it cannot list Leases. */
export async function readSilentNodes(source: Omit<LiveSource, 'name'>, nodes: readonly Node[]): Promise<FailedNode[]> {
  const { client, clock, onProgress } = source
  const read = async (): Promise<Heartbeat[]> =>
    heartbeatsOf(nodes, (await listAll(client.resource<Lease>(resources.leases), { namespace: nodeLeaseNamespace })).items)
  const heartbeats = await read()
  const newestMs = heartbeats.reduce((newest, { renewedAtMs }) => Math.max(newest, renewedAtMs), 0)
  let lagging = heartbeats.filter((each) => lags(each, newestMs))
  const startMs = clock.monotonic()
  while (lagging.some(({ periodMs }) => clock.monotonic() - startMs < Math.min(confirmingPeriods * periodMs, confirmingMsMax))) {
    onProgress?.('Waiting for the heartbeats of nodes')
    await clock.sleep(pollMs)
    const latest = new Map((await read()).map(({ name, renewedAtMs }) => [name, renewedAtMs]))
    lagging = lagging.filter(({ name, renewedAtMs }) => latest.get(name) === renewedAtMs)
  }
  return lagging.map(silent)
}

function heartbeatsOf(nodes: readonly Node[], leases: readonly Lease[]): Heartbeat[] {
  const byKey = new Map(leases.map((lease) => [keyOf(lease), lease]))
  return nodes.filter(isReady).flatMap((node) => {
    const name = keyOf(node)
    const { renewTime, leaseDurationSeconds } = byKey.get(`${nodeLeaseNamespace}/${name}`)?.spec ?? {}
    // The Leases of an export are not validated.
    const renewedAtMs = typeof renewTime === 'string' && Date.parse(renewTime)
    if (!renewedAtMs || typeof leaseDurationSeconds !== 'number' || leaseDurationSeconds <= 0) return []
    const reportedAtMs = Date.parse(findCondition(node, 'Ready')?.lastHeartbeatTime ?? '') || 0
    return { name, renewedAtMs, reportedAtMs, periodMs: (leaseDurationSeconds * 1000) / 4 }
  })
}

/** As for the node controller, a report of the node's status is a heartbeat too. */
function lags({ renewedAtMs, reportedAtMs, periodMs }: Heartbeat, referenceMs: number): boolean {
  return referenceMs - Math.max(renewedAtMs, reportedAtMs) > silentPeriods * periodMs
}

function silent({ name }: Heartbeat): FailedNode {
  return { name, failure: 'silent' }
}
