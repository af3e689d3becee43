/** Deletes the content of a namespace in one pass, and reports the objects that remain. */
import { apiVersionOf, type KubeObject } from '../../api/object.js'
import { hasReason } from '../../api/status.js'
import type { Pod } from '../../api/types/core-v1.js'
import { messageOf } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { type DiscoveredResource, type Discovery, supports } from '../../client/served-resources.js'
import { inParallel } from '../common/parallel.js'
import { isPodFinished } from '../../api/pods/pod-state.js'

export interface ContentReport {
  /** The discovery errors by group version. */
  readonly discoveryFailures: ReadonlyMap<string, string>
  readonly deletionFailures: readonly string[]
  /** Whether pods remain, in which case the other resources were skipped. */
  readonly waitsForPods: boolean
  /** The number of remaining objects by resource, such as "pods." or "deployments.apps". */
  readonly remaining: ReadonlyMap<string, number>
  /** The number of remaining objects that have each finalizer. */
  readonly finalizers: ReadonlyMap<string, number>
  /** The estimated time until the remaining objects are deleted, or 0 if there is no estimate. */
  readonly estimateSeconds: number
}

/** Upstream's estimate of the time that a finalizer needs. */
const finalizerSeconds = 15
const concurrentRequests = 10

/**
 * Deletes the content of a namespace. Pods are deleted first (KEP-5080), so that their NetworkPolicies, Secrets and PVCs outlive them.
 * `deletedAtMs` is the namespace's deletionTimestamp.
 */
export async function deleteContent(
  client: Client,
  namespace: string,
  discovery: Discovery,
  time: { readonly nowMs: number; readonly deletedAtMs: number },
): Promise<ContentReport> {
  const report = {
    discoveryFailures: discovery.failures,
    deletionFailures: [] as string[],
    waitsForPods: false,
    remaining: new Map<string, number>(),
    finalizers: new Map<string, number>(),
    estimateSeconds: 0,
  }
  const pass = async (of: DiscoveredResource) => {
    try {
      const graceSeconds = isPods(of) ? await podGraceSeconds(client, namespace, time) : 0
      const left = await deleteAll(client, namespace, of)
      if (left.length === 0) return
      report.remaining.set(`${of.resource}.${of.group}`, left.length)
      const held = countFinalizers(left, report.finalizers)
      report.estimateSeconds = Math.max(report.estimateSeconds, graceSeconds || (held ? finalizerSeconds : 0))
      if (graceSeconds === 0 && !held)
        throw new Error(`unexpected items still remain in namespace: ${namespace} for gvr: ${apiVersionOf(of)}, Resource=${of.resource}`)
    } catch (error) {
      report.deletionFailures.push(messageOf(error))
    }
  }
  const deletable = discovery.preferred.filter((of) => of.namespaced && supports(of, 'delete', 'list'))
  const pods = deletable.find(isPods)
  if (pods) await pass(pods)
  report.waitsForPods = report.remaining.size > 0
  if (report.remaining.size > 0 || report.deletionFailures.length > 0) return report
  await inParallel(
    deletable.filter((of) => of !== pods),
    concurrentRequests,
    pass,
  )
  return report
}

const isPods = (of: DiscoveredResource) => of.group === '' && of.resource === 'pods'

/** Returns the longest grace period of the namespace's pods, or 0 if it has passed since the namespace was deleted. */
async function podGraceSeconds(client: Client, namespace: string, time: { nowMs: number; deletedAtMs: number }): Promise<number> {
  const { items } = await client.resource<Pod>(resources.pods).list({ namespace })
  return remainingGraceSeconds(items, time)
}

export function remainingGraceSeconds(pods: readonly Pod[], { nowMs, deletedAtMs }: { nowMs: number; deletedAtMs: number }): number {
  let seconds = 0
  for (const pod of pods) if (!isPodFinished(pod)) seconds = Math.max(seconds, pod.spec?.terminationGracePeriodSeconds ?? 0)
  return (nowMs - deletedAtMs) / 1000 > seconds ? 0 : seconds
}

/** Deletes all objects of a resource and returns the ones that remain. Most resources are empty and cost only one request. */
async function deleteAll(client: Client, namespace: string, of: DiscoveredResource): Promise<readonly KubeObject[]> {
  const metadata = client.resource(of, { metadataOnly: true })
  const { items } = await metadata.list({ namespace })
  if (items.length === 0) return items
  const deletion = { propagationPolicy: 'Background' } as const
  if (supports(of, 'deletecollection')) await client.resource(of).deleteCollection({ namespace }, deletion)
  else {
    const errors = await inParallel(items, concurrentRequests, async (item) => {
      await client.resource(of).delete(namespace, item.metadata.name ?? '', deletion)
    })
    const serious = errors.find((error) => !hasReason(error, 'NotFound'))
    if (serious !== undefined) throw serious
  }
  return (await metadata.list({ namespace })).items
}

/** Adds the objects' finalizers to `counts`, and returns whether there were any. */
function countFinalizers(objects: readonly KubeObject[], counts: Map<string, number>): boolean {
  let any = false
  for (const { metadata } of objects)
    for (const finalizer of metadata.finalizers ?? []) {
      counts.set(finalizer, (counts.get(finalizer) ?? 0) + 1)
      any = true
    }
  return any
}
