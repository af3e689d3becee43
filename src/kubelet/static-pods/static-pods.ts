import type { Logger } from '../../base/logger.js'
import { hasReason } from '../../api/status.js'
import type { Pod } from '../../api/types/core-v1.js'
import { configHashAnnotation, configMirrorAnnotation } from '../../api/well-known.js'
import type { ResourceClient } from '../../client/client.js'
import type { PodHost, PodRecord } from '../worker/pod-record.js'
import { deletePod } from '../worker/api-pod.js'
import type { PodWorkers } from '../worker/pod-workers.js'
import type { WriteQueue } from '../write-queue.js'

/**
 * Runs static pods and maintains their mirror pods. Manifests are the source of truth, so the pods run without an API server. A deleted or
 * outdated mirror pod is recreated, and an orphaned one is deleted. After a manifest changes, the new pod starts when the old one has
 * terminated.
 */
export interface StaticPodsOptions {
  readonly host: PodHost
  readonly workers: PodWorkers
  readonly pods: ResourceClient<Pod>
  readonly writes: WriteQueue
  readonly logger: Logger
}

export class StaticPods {
  readonly #options: StaticPodsOptions
  /** The desired pods by "namespace/name". */
  #wanted = new Map<string, Pod>()
  /** The UID of the running or terminating pod for each name. */
  readonly #active = new Map<string, string>()
  readonly #mirrors = new Map<string, Pod>()
  /** Mirror pods cannot be treated as orphaned until the manifests have been read. */
  #read = false

  constructor(options: StaticPodsOptions) {
    this.#options = options
  }

  setPods(pods: readonly Pod[]): void {
    this.#read = true
    this.#wanted = new Map()
    for (const pod of pods) {
      const name = nameOf(pod)
      if (this.#wanted.has(name))
        this.#options.logger.error('Two manifests define the same static pod, running only the first', { pod: name })
      else this.#wanted.set(name, pod)
    }
    for (const [name, uid] of [...this.#active]) if (this.#wanted.get(name)?.metadata.uid !== uid) this.#options.workers.deleted(uid)
    for (const name of this.#wanted.keys()) this.#begin(name)
    this.syncMirrors()
  }

  /** Starts the replacement of a static pod that has been removed. */
  forgotten({ uid, isStatic, pod }: PodRecord): void {
    const name = nameOf(pod)
    if (!isStatic || this.#active.get(name) !== uid) return
    this.#active.delete(name)
    this.#begin(name)
    this.#syncMirror(name)
  }

  #begin(name: string): void {
    const pod = this.#wanted.get(name)
    if (!pod || this.#active.has(name)) return
    this.#active.set(name, pod.metadata.uid ?? '')
    const mirror = this.#mirrors.get(name)
    this.#options.workers.addStatic(pod, this.#options.host, mirror && isMirrorOf(mirror, pod) ? mirror : undefined)
  }

  mirrorSeen(mirror: Pod): void {
    this.#mirrors.set(nameOf(mirror), mirror)
    this.#syncMirror(nameOf(mirror))
  }

  mirrorGone(mirror: Pod): void {
    const name = nameOf(mirror)
    if (this.#mirrors.get(name)?.metadata.uid !== mirror.metadata.uid) return
    this.#mirrors.delete(name)
    this.#syncMirror(name)
  }

  /** Replaces the known mirrors. A restore can undo the creation or deletion of a mirror before the watch has shown it. */
  relisted(mirrors: readonly Pod[]): void {
    this.#mirrors.clear()
    for (const mirror of mirrors) this.#mirrors.set(nameOf(mirror), mirror)
    this.syncMirrors()
  }

  syncMirrors(): void {
    for (const name of new Set([...this.#wanted.keys(), ...this.#mirrors.keys()])) this.#syncMirror(name)
  }

  #syncMirror(name: string): void {
    if (!this.#read) return
    const { host, workers, writes } = this.#options
    const pod = this.#wanted.get(name)
    const mirror = this.#mirrors.get(name)
    const current = pod && mirror && !mirror.metadata.deletionTimestamp && isMirrorOf(mirror, pod) ? mirror : undefined
    if (pod) workers.setMirror(pod.metadata.uid ?? '', current)
    if (current) return
    if (mirror) writes.put(`mirror/${name}`, 'Failed deleting a mirror pod', () => this.#remove(name))
    else if (pod && host.node && this.#active.get(name) === pod.metadata.uid)
      writes.put(`mirror/${name}`, 'Failed creating a mirror pod', () => this.#create(name))
  }

  async #remove(name: string): Promise<void> {
    const mirror = this.#mirrors.get(name)
    const pod = this.#wanted.get(name)
    if (!mirror || (pod && !mirror.metadata.deletionTimestamp && isMirrorOf(mirror, pod))) return
    await deletePod(this.#options.pods, mirror)
  }

  async #create(name: string): Promise<void> {
    const { host, pods } = this.#options
    const pod = this.#wanted.get(name)
    if (!pod || !host.node || this.#mirrors.has(name)) return
    try {
      await pods.create(mirrorOf(pod, host.node.metadata))
    } catch (error) {
      if (hasReason(error, 'AlreadyExists')) return
      // Throw a retryable error, because the API server creates the namespace soon after it starts.
      if (hasReason(error, 'NotFound')) throw new Error(error.message, { cause: error })
      throw error
    }
  }
}

function nameOf({ metadata }: Pod): string {
  return `${metadata.namespace}/${metadata.name}`
}

function isMirrorOf(mirror: Pod, pod: Pod): boolean {
  return mirror.metadata.annotations?.[configMirrorAnnotation] === pod.metadata.annotations?.[configHashAnnotation]
}

/** Returns a static pod's mirror pod. The Node owns it, so it is garbage-collected with the Node. */
function mirrorOf({ metadata, spec }: Pod, node: { readonly name?: string; readonly uid?: string }): Pod {
  const { name, namespace, labels, annotations } = metadata
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name,
      namespace,
      ...(labels ? { labels } : {}),
      annotations: { ...annotations, [configMirrorAnnotation]: annotations?.[configHashAnnotation] ?? '' },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: node.name ?? '', uid: node.uid ?? '', controller: true }],
    },
    ...(spec ? { spec } : {}),
  }
}
