/**
 * Shares one watch per resource among the controllers that watch every resource: garbage collection and object count quotas. If another
 * controller already caches full objects, that cache is used. Otherwise, only metadata is watched.
 */
import { apiVersionOf, type GroupVersionResource, type KubeObject } from '../../api/object.js'
import type { Informer } from '../../client/informer.js'
import { metadataInformer } from '../../client/informers/metadata-informer.js'
import { resources } from '../../client/resources.js'
import type { View } from '../controller.js'

/** The resources for which other controllers cache full objects. */
const fullyCached: ReadonlySet<string> = new Set(
  [
    resources.pods,
    resources.nodes,
    resources.leases,
    resources.namespaces,
    resources.services,
    resources.serviceAccounts,
    resources.replicationControllers,
    resources.resourceQuotas,
    resources.persistentVolumes,
    resources.persistentVolumeClaims,
    resources.deployments,
    resources.replicaSets,
    resources.statefulSets,
    resources.daemonSets,
    resources.controllerRevisions,
    resources.jobs,
    resources.cronJobs,
    resources.podDisruptionBudgets,
    resources.endpointSlices,
    resources.clusterRoles,
    resources.certificateSigningRequests,
  ].map(nameOf),
)

function nameOf(of: GroupVersionResource): string {
  return `${apiVersionOf(of)}/${of.resource}`
}

export interface ObjectMonitor {
  readonly informer: Informer<KubeObject>
  /** Resolves when the informer has synced or the monitor is closed. The informer of a deleted CRD never syncs. */
  readonly settled: Promise<void>
  /** Releases the monitor. The watch stops when its last user releases it. */
  close(): void
}

function monitorOf(informer: Informer<KubeObject>, release: () => void): ObjectMonitor {
  let settle = (): void => undefined
  const settled = new Promise<void>((resolve) => (settle = resolve))
  informer.whenSynced(settle)
  return {
    informer,
    settled,
    close() {
      settle()
      release()
    },
  }
}

interface Entry {
  readonly informer: Informer<KubeObject>
  readonly ending: AbortController
  users: number
}

export class ObjectMonitors {
  readonly #entries = new Map<string, Entry>()
  /** The watches to stop when each caller's signal aborts. Grouping them needs only one listener per signal. */
  readonly #openedBy = new WeakMap<AbortSignal, Set<AbortController>>()

  /** Opens a monitor. The watch uses the client of the first caller. */
  open(of: GroupVersionResource, view: View): ObjectMonitor {
    const name = nameOf(of)
    if (fullyCached.has(name)) return monitorOf(view.informer(of), () => undefined)
    let entry = this.#entries.get(name)
    if (!entry || entry.ending.signal.aborted) this.#entries.set(name, (entry = this.#start(of, view)))
    const used = entry
    used.users++
    let closed = false
    return monitorOf(used.informer, () => {
      if (closed) return
      closed = true
      if (--used.users > 0) return
      used.ending.abort(new Error('the resource is no longer watched'))
      this.#openedBy.get(view.signal)?.delete(used.ending)
      if (this.#entries.get(name) === used) this.#entries.delete(name)
    })
  }

  #start(of: GroupVersionResource, { client, clock, random, logger, signal }: View): Entry {
    let opened = this.#openedBy.get(signal)
    if (!opened) {
      const endings = new Set<AbortController>()
      this.#openedBy.set(signal, (opened = endings))
      signal.addEventListener('abort', () => endings.forEach((ending) => ending.abort(signal.reason)), { once: true })
    }
    const ending = new AbortController()
    opened.add(ending)
    if (signal.aborted) ending.abort(signal.reason)
    return { informer: metadataInformer(of, { client, clock, random, logger, signal: ending.signal }), ending, users: 0 }
  }
}
