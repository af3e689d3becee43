/**
 * Deletes the content of a terminating namespace and reports blockers in its conditions. Once the namespace is empty, it removes
 * "kubernetes" from spec.finalizers through the finalize subresource.
 */
import { ignoreNotFound } from '../../api/status.js'
import type { Namespace, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { discover } from '../../client/served-resources.js'
import { updateSubresource } from '../common/subresource.js'
import type { Controller, Outcome, View } from '../controller.js'
import { deletionConditions } from './conditions.js'
import { type ContentReport, deleteContent } from './content.js'

const finalizer = 'kubernetes'
/**
 * A lagging API server may still admit objects into a terminating namespace. The finalizer therefore stays until a pass that starts this
 * long after the first one finds nothing.
 */
const settleMs = 2_000
/** The initial delay between passes. It doubles up to about half of the estimated remaining time. */
const recheckMsMin = 500

interface Progress {
  readonly uid: string | undefined
  readonly sinceMs: number
  looks: number
}

export function namespaceController(): Controller {
  const progress = new Map<string, Progress>()
  return {
    name: 'namespace-controller',
    workers: 10,
    watches: [
      {
        resource: resources.namespaces,
        toKeys: (object, _, change) => (object.metadata.deletionTimestamp || change === 'delete' ? [object.metadata.name ?? ''] : []),
        // Ignore the controller's own condition updates.
        changed: (object, old) => hasDeletionChanged(object as Namespace, old as Namespace),
      },
      { resource: resources.pods, toKeys: (object, view, change) => (change === 'delete' ? lastPodOf(object as Pod, view) : []) },
    ],
    async reconcile(name, view) {
      const namespace = await liveNamespace(name, view)
      if (!namespace?.metadata.deletionTimestamp || !namespace.spec?.finalizers?.length) {
        progress.delete(name)
        return undefined
      }
      let own = progress.get(name)
      const { uid } = namespace.metadata
      if (!own || own.uid !== uid) progress.set(name, (own = { uid, sinceMs: view.clock.monotonic(), looks: 0 }))
      return syncTerminatingNamespace(namespace, own, view)
    },
  }
}

function hasDeletionChanged(namespace: Namespace, old: Namespace): boolean {
  return (
    namespace.metadata.deletionTimestamp !== old.metadata.deletionTimestamp ||
    namespace.spec?.finalizers?.length !== old.spec?.finalizers?.length ||
    namespace.metadata.finalizers?.length !== old.metadata.finalizers?.length
  )
}

/** Returns the key of a terminating namespace when its last pod is deleted, because the other resources wait for that. */
function lastPodOf({ metadata: { namespace = '' } }: Pod, view: View): string[] {
  if (!view.lister<Namespace>(resources.namespaces).get(namespace)?.metadata.deletionTimestamp) return []
  return view.lister<Pod>(resources.pods).list(namespace).length === 0 ? [namespace] : []
}

async function liveNamespace(name: string, { client }: View): Promise<Namespace | undefined> {
  return ignoreNotFound(client.resource<Namespace>(resources.namespaces).get('', name))
}

async function syncTerminatingNamespace(found: Namespace, own: Progress, view: View): Promise<Outcome | undefined> {
  const { clock, client } = view
  const name = found.metadata.name ?? ''
  const begunMs = clock.monotonic()
  const deletedAtMs = Date.parse(found.metadata.deletionTimestamp ?? '')
  const report = await deleteContent(client, name, await discover(client), { nowMs: clock.now(), deletedAtMs })
  const isEmpty = report.remaining.size === 0 && report.deletionFailures.length === 0 && report.discoveryFailures.size === 0
  const settlesInMs = own.sinceMs + settleMs - begunMs
  if (isEmpty && settlesInMs > 0) return { requeueAfterMs: settlesInMs }
  const stays = !isEmpty || (found.spec?.finalizers?.length ?? 0) > 1 || (found.metadata.finalizers?.length ?? 0) > 0
  const namespace = stays ? await writeConditions(found, report, view) : found
  if (isEmpty) return finalize(namespace, view)
  if (report.estimateSeconds > 0)
    return { requeueAfterMs: Math.min((report.estimateSeconds / 2 + 1) * 1000, recheckMsMin * 2 ** own.looks++) }
  throw new Error(
    `failed to delete some resources in the namespace: ${[...report.deletionFailures, ...report.discoveryFailures.keys()].join('; ')}`,
  )
}

async function writeConditions(namespace: Namespace, report: ContentReport, { client, clock }: View): Promise<Namespace> {
  const conditions = deletionConditions(namespace.status?.conditions, report, clock.now())
  if (conditions === namespace.status?.conditions) return namespace
  const status = { ...namespace.status, phase: 'Terminating' as const, conditions: [...conditions] }
  return client.resource<Namespace>(resources.namespaces).updateStatus({ ...namespace, status })
}

/** Removes this controller's finalizer. The API server deletes the namespace when none remain. */
async function finalize(namespace: Namespace, { client }: View): Promise<undefined> {
  const finalizers = namespace.spec?.finalizers ?? []
  if (!finalizers.includes(finalizer)) return
  const spec = { finalizers: finalizers.filter((each) => each !== finalizer) }
  await ignoreNotFound(
    updateSubresource(client, resources.namespaces, { ...namespace, apiVersion: 'v1', kind: 'Namespace', spec }, 'finalize'),
  )
}
