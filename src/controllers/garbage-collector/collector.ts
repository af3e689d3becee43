/**
 * Processes one node of the dependency graph. The cache is enough to show that an owner exists, because its deletion would requeue the
 * dependents. Only a live read can show that it is absent. Writes have preconditions, so a stale cache causes a retry and never a wrong
 * deletion.
 */
import type { KubeObject } from '../../api/object.js'
import { hasReason } from '../../api/status.js'
import type { OwnerReference } from '../../api/types/meta-v1.js'
import type { Client } from '../../client/client.js'
import { inParallel } from '../common/parallel.js'
import type { Graph } from './graph.js'
import type { Kinds } from './kinds.js'
import { foregroundFinalizer, type Identity, type Node, orphanFinalizer, refersTo } from './node.js'
import { classify, type CollectionDecision, decideCollection } from './references.js'
import { deleteKnown, type Located, patchMetadata, readLive } from './writer.js'
import { uncopiedOwnersAnnotation } from '../../api/well-known.js'

/** The number of dependents to orphan concurrently. */
const concurrentOrphans = 20

/** Signals that the object cannot be processed yet and should be retried. */
export class Undecided extends Error {
  override readonly name = 'Undecided'
}

export interface CollectorDeps {
  readonly client: Client
  readonly graph: Graph
  readonly kinds: Kinds
  /** Returns the object from the informer cache. */
  cached(node: Node): KubeObject | undefined
  /** Puts the node on the queue. */
  attemptToDelete(node: Node): void
}

export class Collector {
  readonly #deps: CollectorDeps

  constructor(deps: CollectorDeps) {
    this.#deps = deps
  }

  /** Checks the object's owners, and deletes it or removes owner references if necessary. */
  async attemptToDelete(node: Node): Promise<void> {
    if (!node.resource) return this.#verify(node)
    if (node.isBeingDeleted && !node.isDeletingDependents) return
    const at = located(node.identity, node.resource)
    const object = this.#deps.cached(node) ?? (await readLive(this.#deps.client, at))
    if (!object) return
    if (node.isDeletingDependents) return this.#finishForeground(node, at, object)
    const references = object.metadata.ownerReferences ?? []
    const uncopied = object.metadata.annotations?.[uncopiedOwnersAnnotation]?.split(',')
    if (references.length === 0 || references.some(({ uid }) => uncopied?.includes(uid))) return
    const classified = await classify(references, (reference) => this.#ownerOf(reference, node))
    const isDeletingDependents = [...node.dependents].some((dependent) => dependent.isDeletingDependents)
    await this.#carryOut(decideCollection(object, classified, { count: node.dependents.size, isDeletingDependents }), at, object)
  }

  async #carryOut(decision: CollectionDecision, at: Located, object: KubeObject): Promise<void> {
    const { client } = this.#deps
    if (decision.do === 'nothing') return
    if (decision.do === 'disown') {
      const kept = new Set(decision.keep.map(({ uid }) => uid))
      const classifiedUids = new Set(object.metadata.ownerReferences?.map(({ uid }) => uid))
      return patchMetadata(client, at, object, ({ metadata: { ownerReferences = [] } }) => ({
        // Keep any owner that was added after the references were classified.
        ownerReferences: ownerReferences.filter(({ uid }) => kept.has(uid) || !classifiedUids.has(uid)),
      }))
    }
    if (!decision.unblock) return deleteKnown(client, at, object, decision.policy)
    await patchMetadata(client, at, object, ({ metadata: { ownerReferences = [] } }) =>
      ownerReferences.some((owner) => owner.blockOwnerDeletion)
        ? { ownerReferences: ownerReferences.map((owner) => ({ ...owner, blockOwnerDeletion: false })) }
        : undefined,
    )
    const live = await readLive(client, at)
    if (live) await deleteKnown(client, at, live, decision.policy)
  }

  /** Removes the owner reference from all dependents, and then removes the owner's orphan finalizer. */
  async attemptToOrphan(node: Node): Promise<void> {
    const { client, cached } = this.#deps
    if (!node.resource) return
    const { uid } = node.identity
    const errors = await inParallel([...node.dependents], concurrentOrphans, async (dependent) => {
      if (!dependent.resource) return
      const at = located(dependent.identity, dependent.resource)
      const object = cached(dependent) ?? (await readLive(client, at))
      if (!object) return
      await patchMetadata(client, at, object, ({ metadata: { ownerReferences = [] } }) =>
        ownerReferences.some((owner) => owner.uid === uid)
          ? { ownerReferences: ownerReferences.filter((owner) => owner.uid !== uid) }
          : undefined,
      )
    })
    if (errors.length > 0) throw errors[0]
    await this.#removeFinalizer(located(node.identity, node.resource), orphanFinalizer)
  }

  /** Completes a foreground deletion once no dependent blocks it. */
  async #finishForeground(node: Node, at: Located, object: KubeObject): Promise<void> {
    const blocking = [...node.blockingDependents()]
    if (blocking.length === 0) return this.#removeFinalizer(at, foregroundFinalizer, object)
    for (const dependent of blocking) if (!dependent.isDeletingDependents) this.#deps.attemptToDelete(dependent)
  }

  async #removeFinalizer(at: Located, finalizer: string, known?: KubeObject): Promise<void> {
    const { client } = this.#deps
    const object = known ?? (await readLive(client, at))
    if (!object) return
    await patchMetadata(client, at, object, ({ metadata: { finalizers = [] } }) =>
      finalizers.includes(finalizer) ? { finalizers: finalizers.filter((each) => each !== finalizer) } : undefined,
    )
  }

  /** Checks whether a virtual node, which is known only from owner references, exists. */
  async #verify({ identity }: Node): Promise<void> {
    const found = await this.#live(identity)
    if (!found) return this.#deps.graph.absent(identity)
    throw new Undecided(`${identity.kind} ${identity.name} exists, but the watch has not reported it yet`)
  }

  /** Returns the owner, or undefined if it is confirmed to be absent. */
  async #ownerOf(reference: OwnerReference, node: Node): Promise<KubeObject | undefined> {
    const { graph, cached } = this.#deps
    const { apiVersion, kind, name, uid } = reference
    const seen = graph.get(uid)
    if (seen?.resource && refersTo(reference, node.identity, seen.identity)) {
      const object = cached(seen)
      if (object) return object
    }
    const inNamespace: Identity = { apiVersion, kind, name, uid, namespace: node.identity.namespace }
    const inCluster: Identity = { ...inNamespace, namespace: '' }
    if (graph.absentOwners.has(inNamespace) || graph.absentOwners.has(inCluster)) return undefined
    const live = await this.#live(inNamespace)
    if (!live) graph.absentOwners.add(inNamespace)
    return live
  }

  async #live(identity: Identity): Promise<KubeObject | undefined> {
    const resource = await this.#deps.kinds.find(identity.apiVersion, identity.kind)
    // This includes permanently removed kinds. Their dependents are kept, as they are upstream.
    if (!resource) throw new Undecided(`the API server does not serve the kind ${identity.kind} in ${identity.apiVersion}`)
    // A cluster-scoped object cannot have a namespaced owner; there is no namespace in which to look for it.
    if (resource.namespaced && identity.namespace === '')
      throw new Undecided(`a cluster-scoped object cannot have the namespaced owner ${identity.kind} ${identity.name}`)
    try {
      return await readLive(this.#deps.client, located({ ...identity, namespace: resource.namespaced ? identity.namespace : '' }, resource))
    } catch (error) {
      if (hasReason(error, 'MethodNotAllowed')) throw new Undecided(`${identity.kind} objects do not support the get verb`)
      throw error
    }
  }
}

function located({ namespace, name, uid }: Identity, resource: Located['resource']): Located {
  return { resource, namespace, name, uid }
}
