import { microTimestamp } from '../../base/clock.js'
import type { Node } from '../../api/types/core-v1.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import { nodeLeaseNamespace } from '../../api/well-known.js'

/** Builds node Leases (KEP-589) and the requests that renew them. */

export const defaultLeaseSeconds = 40
/** Beyond this rate, heartbeats would be most of the work of a cluster on one machine. */
const renewalsPerSecondMax = 250
export const leasePath = `/apis/coordination.k8s.io/v1/namespaces/${nodeLeaseNamespace}/leases`

/** Returns how often each of `nodes` nodes in one process renews its Lease: after a quarter of its duration, as upstream, or up to half. */
export function renewPeriodMs(nodes: number, leaseSeconds: number = defaultLeaseSeconds): number {
  const renewMs = (leaseSeconds * 1_000) / 4
  return Math.min(2 * renewMs, Math.max(renewMs, (nodes * 1_000) / renewalsPerSecondMax))
}

/** Returns a Lease that the Node owns, so that it is garbage-collected with the Node. */
export function newLease(node: Node, leaseSeconds: number, nowMs: number): Lease {
  const { name = '', uid = '' } = node.metadata
  return {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name, namespace: nodeLeaseNamespace, ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name, uid }] },
    spec: { holderIdentity: name, leaseDurationSeconds: leaseSeconds, renewTime: microTimestamp(nowMs) },
  }
}

/**
 * Returns the body of a Lease renewal. It is a string template because a fleet renews hundreds of Leases per second. It has only the
 * kubelet's fields, and the resource version detects other writers.
 */
export function renewBody(name: string, nodeUid: string, resourceVersion: string, leaseSeconds: number, nowMs: number): string {
  return `{"apiVersion":"coordination.k8s.io/v1","kind":"Lease","metadata":{"name":"${name}","namespace":"${nodeLeaseNamespace}","resourceVersion":"${resourceVersion}","ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"${name}","uid":"${nodeUid}"}]},"spec":{"holderIdentity":"${name}","leaseDurationSeconds":${leaseSeconds},"renewTime":"${microTimestamp(nowMs)}"}}`
}

const versionKey = '"resourceVersion":"'

/** Extracts the resourceVersion from a response without parsing it. */
export function versionIn(text: string): string | undefined {
  const at = text.indexOf(versionKey)
  if (at < 0) return undefined
  const end = text.indexOf('"', at + versionKey.length)
  return end < 0 ? undefined : text.slice(at + versionKey.length, end)
}
